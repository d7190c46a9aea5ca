package io.ternmq.cli.terminal;

import io.ternmq.client.json.JsonText;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Rows of output, printed as a table or as a JSON array of objects. */
public final class Listing {

    private final List<Column> columns;
    private final List<Object[]> rows = new ArrayList<>();

    /**
     * @param title the column heading in the table
     * @param field the field name in JSON
     */
    public record Column(String title, String field) {}

    public Listing(Column... columns) {
        this.columns = List.of(columns);
    }

    /** Adds a row, with its cells in column order. */
    public void row(Object... cells) {
        rows.add(cells);
    }

    public int size() {
        return rows.size();
    }

    /** Returns the rows as JSON objects. */
    public List<Map<String, Object>> objects() {
        return rows.stream().map(this::fields).toList();
    }

    public void print(boolean json, PrintWriter out) {
        if (json) {
            out.println(JsonText.line(objects()));
            return;
        }
        var table = new TextTable(columns.stream().map(Column::title).toArray(String[]::new));
        rows.forEach(table::row);
        table.print(out);
    }

    private Map<String, Object> fields(Object[] row) {
        Map<String, Object> fields = new LinkedHashMap<>();
        for (int i = 0; i < row.length; i++) {
            fields.put(columns.get(i).field(), row[i]);
        }
        return fields;
    }
}
