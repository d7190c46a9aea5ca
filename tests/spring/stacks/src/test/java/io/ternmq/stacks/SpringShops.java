package io.ternmq.stacks;

import com.alibaba.druid.pool.DruidDataSource;
import com.baomidou.dynamic.datasource.DynamicRoutingDataSource;
import com.baomidou.dynamic.datasource.annotation.DSTransactional;
import com.baomidou.dynamic.datasource.aop.DynamicDataSourceAnnotationAdvisor;
import com.baomidou.dynamic.datasource.aop.DynamicLocalTransactionInterceptor;
import com.baomidou.mybatisplus.annotation.IdType;
import com.baomidou.mybatisplus.annotation.TableId;
import com.baomidou.mybatisplus.annotation.TableName;
import com.baomidou.mybatisplus.core.mapper.BaseMapper;
import com.baomidou.mybatisplus.spring.MybatisSqlSessionFactoryBean;
import io.ternmq.ConsumeInterceptor;
import io.ternmq.ReceivedMessage;
import io.ternmq.spring.TernListener;
import io.ternmq.spring.TernTemplate;
import io.ternmq.spring.boot.TernMQAutoConfiguration;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.sql.SQLException;
import java.util.List;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.mybatis.spring.SqlSessionTemplate;
import org.springframework.aop.Advisor;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

/** The stacks on Spring Boot. None declares a rollback rule. */
final class SpringShops {

    private SpringShops() {}

    @EnableTransactionManagement(proxyTargetClass = true)
    @ImportAutoConfiguration(TernMQAutoConfiguration.class)
    static class Application {}

    private static Shop start(Shop.Setup setup, DataSource pool, Consumer<GenericApplicationContext> beans) {
        SpringApplication application = new SpringApplication(Application.class);
        application.addInitializers((GenericApplicationContext context) -> {
            context.registerBean("setup", Shop.Setup.class, () -> setup);
            context.getBeanFactory().registerSingleton("dataSource", pool);
            context.registerBean(ConsumeInterceptor.class, setup::interceptor);
            beans.accept(context);
        });
        return setup.owned(application.run(
                        "--spring.main.banner-mode=off",
                        "--spring.application.name=" + setup.name(),
                        "--ternmq.address=jdbc:",
                        "--ternmq.consumer.concurrency=2",
                        "--ternmq.consumer.retry.delay=" + Shop.Setup.RETRY_DELAY))
                .getBean(Shop.class);
    }

    /** Inserts a row in the thread's transaction. */
    interface Rows {
        void insert(boolean isShipment, String order);
    }

    static class TransactionalShop implements Shop {

        @Autowired
        Shop.Setup setup;

        @Autowired
        DataSource dataSource;

        @Autowired
        TernTemplate messages;

        @Autowired
        Rows rows;

        @Override
        @Transactional
        public void place(String order) {
            rows.insert(false, order);
            messages.send(setup.orders(), order);
        }

        @Transactional
        @TernListener("${spring.application.name}-orders")
        public void ship(ReceivedMessage order) {
            if (messages.queue().once(order, dataSource)) {
                Faults.mayThrow();
                rows.insert(true, order.text());
                Faults.mayThrow();
                messages.send(setup.shipped(), order.text());
                Faults.mayThrow();
            }
        }
    }

    /** Has no transaction manager, so Spring's annotations have no effect. */
    static class DynamicShop implements Shop {

        @Autowired
        Shop.Setup setup;

        @Autowired
        DataSource dataSource;

        @Autowired
        TernTemplate messages;

        @Override
        @DSTransactional
        public void place(String order) {
            new JdbcTemplate(dataSource).update("INSERT INTO placed VALUES (?)", order);
            messages.send(setup.orders(), order);
        }

        @DSTransactional
        @TernListener("${spring.application.name}-orders")
        public void ship(ReceivedMessage order) {
            if (messages.queue().once(order, dataSource)) {
                Faults.mayThrow();
                new JdbcTemplate(dataSource).update("INSERT INTO shipment VALUES (?)", order.text());
                Faults.mayThrow();
                messages.send(setup.shipped(), order.text());
                Faults.mayThrow();
            }
        }
    }

    @Entity
    @Table(name = "placed")
    @TableName("placed")
    static class Placed {
        @Id
        @TableId(type = IdType.INPUT)
        String id;
    }

    @Entity
    @Table(name = "shipment")
    @TableName("shipment")
    static class Shipment {
        @Id
        @TableId(type = IdType.INPUT)
        String id;
    }

    private static Placed placed(String order) {
        Placed row = new Placed();
        row.id = order;
        return row;
    }

    private static Shipment shipment(String order) {
        Shipment row = new Shipment();
        row.id = order;
        return row;
    }

    interface PlacedMapper extends BaseMapper<Placed> {}

    interface ShipmentMapper extends BaseMapper<Shipment> {}

    static DruidDataSource druid(String url) throws SQLException {
        DruidDataSource pool = new DruidDataSource();
        pool.setUrl(url);
        pool.setDriver(new Faults());
        pool.setDbType(url.contains("postgresql") ? "postgresql" : "mysql");
        pool.setTestWhileIdle(false);
        pool.setFilters("stat,wall");
        return pool;
    }

    static Shop myBatisPlusWithDruid(Shop.Setup setup) throws Exception {
        DataSource pool = setup.owned(druid(setup.url()));
        MybatisSqlSessionFactoryBean factory = new MybatisSqlSessionFactoryBean();
        factory.setDataSource(pool);
        SqlSessionTemplate session = new SqlSessionTemplate(factory.getObject());
        session.getConfiguration().addMapper(PlacedMapper.class);
        session.getConfiguration().addMapper(ShipmentMapper.class);
        Rows rows = (isShipment, order) -> {
            if (isShipment) {
                session.getMapper(ShipmentMapper.class).insert(shipment(order));
            } else {
                session.getMapper(PlacedMapper.class).insert(placed(order));
            }
        };
        return start(setup, pool, context -> {
            context.registerBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(pool));
            context.registerBean(Rows.class, () -> rows);
            context.registerBean(TransactionalShop.class);
        });
    }

    static Shop dynamicDataSource(Shop.Setup setup) {
        DynamicRoutingDataSource routing = new DynamicRoutingDataSource(List.of());
        routing.addDataSource("master", setup.pool());
        return start(setup, routing, context -> {
            context.registerBean(
                    Advisor.class,
                    () -> new DynamicDataSourceAnnotationAdvisor(
                            new DynamicLocalTransactionInterceptor(true), DSTransactional.class),
                    definition -> definition.setRole(BeanDefinition.ROLE_INFRASTRUCTURE));
            context.registerBean(DynamicShop.class);
        });
    }

    static Shop jpa(Shop.Setup setup) {
        DataSource pool = setup.pool();
        LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
        factory.setDataSource(pool);
        factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
        factory.setManagedTypes(PersistenceManagedTypes.of(Placed.class.getName(), Shipment.class.getName()));
        factory.afterPropertiesSet();
        EntityManagerFactory entities = setup.owned(factory.getObject());
        EntityManager shared = SharedEntityManagerCreator.createSharedEntityManager(entities);
        Rows rows = (isShipment, order) -> shared.persist(isShipment ? shipment(order) : placed(order));
        return start(setup, pool, context -> {
            context.registerBean(JpaTransactionManager.class, () -> new JpaTransactionManager(entities));
            context.registerBean(Rows.class, () -> rows);
            context.registerBean(TransactionalShop.class);
        });
    }

    static Shop kotlin(Shop.Setup setup) {
        DataSource pool = setup.pool();
        return start(setup, pool, context -> {
            context.registerBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(pool));
            context.registerBean(KotlinShop.class);
        });
    }
}
