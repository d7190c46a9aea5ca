// Runs before anything is painted, so that a dark page does not flash white.
(function () {
  const dark = matchMedia('(prefers-color-scheme: dark)');
  function apply() {
    const chosen = localStorage.getItem('tern-theme');
    document.documentElement.dataset.theme = chosen || (dark.matches ? 'dark' : 'light');
  }
  dark.addEventListener('change', apply);
  window.addEventListener('tern-theme', apply);
  apply();
})();
