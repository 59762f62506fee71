// Runs the tests for tables and views of Iceberg's REST Compatibility Kit, and prints a line for each: its result, its name and any reason.
// The variables CATALOG_URI, CATALOG_WAREHOUSE and CATALOG_CREDENTIAL name the catalog. KIT_DIR is for tables with a location of their own.
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.rest.RESTCompatibilityKitCatalogTests;
import org.apache.iceberg.rest.RESTCompatibilityKitViewCatalogTests;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

public class Kit extends RESTCompatibilityKitCatalogTests {
    @Override
    protected boolean requiresNamespaceCreate() {
        return true;
    }

    @Override
    protected boolean supportsNestedNamespaces() {
        return true;
    }

    @Override
    protected boolean supportsNamesWithDot() {
        return true;
    }

    @Override
    protected String baseTableLocation(TableIdentifier table) {
        return "file:" + System.getenv("KIT_DIR") + "/" + table.namespace() + "/" + table.name();
    }

    static void report(Object result, TestIdentifier test, String reason) {
        String name = test.getSource().orElse(null) instanceof MethodSource method ? method.getMethodName() : test.getDisplayName();
        System.out.println(result + " " + name + " " + reason.replaceAll("\\s+", " "));
    }

    public static void main(String[] arguments) {
        // With rck.local, the kit would start a server of its own on all addresses.
        var request = LauncherDiscoveryRequestBuilder.request().selectors(selectClass(Kit.class), selectClass(RESTCompatibilityKitViewCatalogTests.class))
            .configurationParameter("rck.local", "false");
        LauncherFactory.create().execute(request.build(), new TestExecutionListener() {
            @Override
            public void executionSkipped(TestIdentifier test, String reason) {
                report("ABORTED", test, reason);
            }

            @Override
            public void executionFinished(TestIdentifier test, TestExecutionResult result) {
                result.getThrowable().ifPresent(Throwable::printStackTrace);
                if (test.isTest() || result.getThrowable().isPresent())
                    report(result.getStatus(), test, result.getThrowable().map(Throwable::toString).orElse(""));
            }
        });
        System.exit(0);
    }
}
