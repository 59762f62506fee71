import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs prepared statements several times, for with_jdbc.py.
 *
 * A line of input has a URL, the number of runs, the maximum of rows, a query and its values, with tabs between them.
 * Its line of output has the rows of each run, and then the number of runs that had a generic plan.
 */
class Repeat {
    private static final int FIRST_VALUE = 4;
    private static final int[] FETCH_SIZES = {0, 7, 1000};

    private static String rows(PreparedStatement statement) throws SQLException {
        List<String> values = new ArrayList<>();
        try (ResultSet result = statement.executeQuery()) {
            while (result.next()) {
                for (int column = 1; column <= result.getMetaData().getColumnCount(); column++) {
                    values.add(String.valueOf(result.getObject(column)));
                }
            }
        }
        return String.join(",", values);
    }

    private static void answer(String[] request) throws SQLException {
        try (Connection db = DriverManager.getConnection(request[0])) {
            db.setAutoCommit(false);
            PreparedStatement statement = db.prepareStatement(request[3]);
            statement.setMaxRows(Integer.parseInt(request[2]));
            for (int i = FIRST_VALUE; i < request.length; i++) {
                statement.setObject(i - FIRST_VALUE + 1, request[i].matches("\\d+") ? Integer.valueOf(request[i]) : request[i]);
            }
            for (int run = 0; run < Integer.parseInt(request[1]); run++) {
                statement.setFetchSize(FETCH_SIZES[run % FETCH_SIZES.length]);
                System.out.print(rows(statement) + "\t");
                db.commit();
            }
            System.out.println(rows(db.prepareStatement(
                "SELECT coalesce(sum(generic_plans), 0) FROM pg_prepared_statements WHERE statement ~ 'sales'")));
        }
    }

    public static void main(String[] arguments) throws Exception {
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            answer(line.split("\t"));
        }
    }
}
