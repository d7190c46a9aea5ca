@echo off
rem Starts TernMQ on Windows: tern server, tern --help. Reads the same variables as bin/tern, which lists them.
setlocal EnableExtensions DisableDelayedExpansion
for %%d in ("%~dp0..") do set "TERN_ROOT=%%~fd"

set "TERN_JAVA=java.exe"
if not defined JAVA_HOME goto find_version
set "TERN_JAVA=%JAVA_HOME:"=%\bin\java.exe"
if exist "%TERN_JAVA%" goto find_version
echo tern: JAVA_HOME is "%JAVA_HOME:"=%", but there is no bin\java.exe in it. Set it to a JDK 25 or newer. 1>&2
exit /b 1

:find_version
rem The first line is like 'openjdk 25.0.3 2026-04-21'. Java 8 prints none.
set "TERN_FEATURE="
for /f "tokens=2 delims=.- " %%v in ('call "%TERN_JAVA%" --version 2^>nul') do if not defined TERN_FEATURE set "TERN_FEATURE=%%v"
if not defined TERN_FEATURE set "TERN_FEATURE=0"
if %TERN_FEATURE% geq 25 goto choose_options
echo tern: "%TERN_JAVA%" is missing or older than 25. Install a JDK 25 or newer, or set JAVA_HOME to one. 1>&2
exit /b 1

:choose_options
if not defined TERN_DRIVERS set "TERN_DRIVERS=%TERN_ROOT%\drivers"
if "%~1"=="prepare" exit /b 0
set "TERN_ROLE=command"
if "%~1"=="server" set "TERN_ROLE=server"
if "%~1"=="server" goto server
set TERN_OPTIONS="@%TERN_ROOT%\bin\jvm\command.options"
set "TERN_OPTS_HEAP=-Xmx64m -XX:TieredStopAtLevel=1"
if "%~1"=="sub" set "TERN_OPTS_HEAP=-Xmx160m -Xmn96m -XX:SurvivorRatio=4 -XX:TieredStopAtLevel=1"
if "%~1"=="copy" set "TERN_OPTS_HEAP="
if "%~1"=="restore" set "TERN_OPTS_HEAP="
if "%~1"=="backup" set "TERN_OPTS_HEAP=-Xmx512m -Xmn32m"
if "%~1"=="bench" set "TERN_OPTS_HEAP=-Xmx1g"
set TERN_OPTIONS=%TERN_OPTIONS% %TERN_OPTS_HEAP%
goto run

:server
if not defined TERN_DIRECT set "TERN_DIRECT=96m"
set TERN_OPTS_HEAP="@%TERN_ROOT%\bin\jvm\heap.options"
if defined TERN_HEAP set TERN_OPTS_HEAP=-Xmx%TERN_HEAP%
set TERN_OPTIONS=%TERN_OPTS_HEAP% "@%TERN_ROOT%\bin\jvm\server.options" -XX:MaxDirectMemorySize=%TERN_DIRECT%

:run
set "TERN_ADAPTED="
call :ergonomics
rem Java would lose the characters that are not in the system's code page; variables keep them.
set TERN_COMMAND_LINE=%*
rem PowerShell passes a URL without quotes, which cmd cuts at an ampersand. Only cmd's own command line still has all of it.
setlocal EnableDelayedExpansion
set "TERN_SHELL_LINE=!CMDCMDLINE!"
setlocal DisableDelayedExpansion
rem The '\.' keeps a trailing backslash from escaping the quote.
"%TERN_JAVA%" "@%TERN_ROOT%\bin\jvm\common.options" %TERN_OPTIONS% %TERN_ADAPTED% "-Dtern.drivers=%TERN_DRIVERS%\." %TERN_JAVA_OPTS% -cp "%TERN_ROOT%\lib\*;%TERN_DRIVERS%\*" io.ternmq.server.cli.Main %*
rem The URL was cut. Without /b, exit also keeps cmd from running the rest of it as a command.
if %ERRORLEVEL% equ 86 exit 2
exit /b %ERRORLEVEL%

rem Sets TERN_ADAPTED: the options that adapt those in bin\jvm to a large machine, or to the user's collector and heap sizes.
:ergonomics
setlocal EnableDelayedExpansion
set "TERN_OPTS_BEFORE=!JAVA_TOOL_OPTIONS! !JDK_JAVA_OPTIONS!"
set "TERN_OPTS_AFTER=!TERN_JAVA_OPTS! !_JAVA_OPTIONS!"
rem A command saves the start of a JVM unless the options could name a collector or a size.
set "TERN_ALL=!TERN_OPTS_BEFORE! !TERN_OPTS_AFTER!"
set "TERN_REST=!TERN_ALL:GC=!"
set "TERN_REST=!TERN_REST:@=!"
set "TERN_REST=!TERN_REST:-Xm=!"
set "TERN_REST=!TERN_REST:Size=!"
set "TERN_REST=!TERN_REST:VMOptionsFile=!"
if "!TERN_ROLE!!TERN_REST!"=="command!TERN_ALL!" exit /b 0
setlocal DisableDelayedExpansion
set "JAVA_TOOL_OPTIONS="
set "JDK_JAVA_OPTIONS="
set "_JAVA_OPTIONS="
for /f "delims=" %%o in ('call "%TERN_JAVA%" "@%TERN_ROOT%\bin\jvm\ergonomics.options" -cp "%TERN_ROOT%\lib\*" io.ternmq.server.cli.JvmErgonomics %TERN_ROLE%') do set "TERN_ADAPTED=%%o"
endlocal & endlocal & set "TERN_ADAPTED=%TERN_ADAPTED%"
exit /b 0
