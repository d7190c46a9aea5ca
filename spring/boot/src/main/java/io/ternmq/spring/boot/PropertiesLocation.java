package io.ternmq.spring.boot;

import io.ternmq.Credentials;
import io.ternmq.TernMQ;
import io.ternmq.TernMQBuilder;
import io.ternmq.Tls;
import java.util.Optional;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanNotOfRequiredTypeException;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.beans.factory.NoUniqueBeanDefinitionException;
import org.springframework.util.ClassUtils;

/** Locates queues from the configuration properties. */
final class PropertiesLocation implements QueueLocation {

    /** The address of a queue in the application's {@link DataSource}. */
    private static final String OWN_DATABASE = "jdbc:";

    private static final boolean HAS_DATABASE_ENGINE =
            ClassUtils.isPresent("io.ternmq.jdbc.JdbcProvider", PropertiesLocation.class.getClassLoader());

    private final BeanFactory beans;

    PropertiesLocation(BeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public Located find(String connection, ConnectionProperties properties) {
        String address = properties.address();
        if (address == null || address.isBlank()) {
            throw new MissingAddressException(connection);
        }
        TernMQBuilder builder = TernMQ.at(address.strip());
        properties.settings().forEach(builder::set);
        if (properties.credentials() != null) {
            builder.credentials(new Credentials(
                    properties.credentials().accessKey(),
                    properties.credentials().secretKey()));
        }
        if (properties.tls() != null && properties.tls().enabled()) {
            builder.tls(tls(properties.tls()));
        }
        // A queue in the application's database is its own outbox.
        if (properties.transactions() == ConnectionProperties.Transactions.OUTBOX
                && !address.strip().equals(OWN_DATABASE)) {
            return withOutbox(
                    connection, properties, builder, dataSource("transactions: outbox", properties.dataSource()));
        }
        if (properties.transactions() == null && !address.strip().startsWith(OWN_DATABASE) && HAS_DATABASE_ENGINE) {
            DataSource found = properties.dataSource() == null
                    ? beans.getBeanProvider(DataSource.class).getIfUnique()
                    : dataSource("data-source", properties.dataSource());
            if (found != null) {
                builder.set("outbox.open", properties.settings().getOrDefault("outbox.open", "on-demand"));
                return withOutbox(connection, properties, builder, found);
            }
        }
        if (!address.strip().equals(OWN_DATABASE)) {
            return new Located(builder, Optional.empty());
        }
        DataSource dataSource = dataSource("address: 'jdbc:'", properties.dataSource());
        return new Located(builder.using(dataSource), Optional.of(dataSource));
    }

    private static Located withOutbox(
            String connection, ConnectionProperties properties, TernMQBuilder builder, DataSource database) {
        if (!connection.isEmpty() && !properties.settings().containsKey("outbox.name")) {
            builder.set("outbox.name", "outbox-" + connection);
        }
        return new Located(builder.outbox(database), Optional.of(database));
    }

    private DataSource dataSource(String setting, @Nullable String name) {
        try {
            return name == null ? beans.getBean(DataSource.class) : beans.getBean(name, DataSource.class);
        } catch (NoUniqueBeanDefinitionException e) {
            throw new IllegalStateException(
                    setting + " with " + e.getNumberOfBeansFound() + " DataSources " + e.getBeanNamesFound()
                            + " (expected: one that is primary, or one that data-source names)",
                    e);
        } catch (NoSuchBeanDefinitionException | BeanNotOfRequiredTypeException e) {
            throw new IllegalStateException(
                    name == null
                            ? setting + " without a DataSource (expected: one, as spring-boot-starter-jdbc makes it"
                                    + " of spring.datasource.url)"
                            : "data-source: '" + name + "' (expected: the name of a bean of type DataSource)",
                    e);
        }
    }

    private static Tls tls(ConnectionProperties.Tls configured) {
        return new Tls(
                Optional.ofNullable(configured.trusted()),
                Optional.ofNullable(configured.certificate()),
                Optional.ofNullable(configured.key()),
                configured.verifiesHost());
    }
}
