package io.ternmq.checker;

import static com.tngtech.archunit.library.Architectures.layeredArchitecture;

import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/** A new protocol adds a client, and a new procedure a fault, without a change to the other parts. */
@AnalyzeClasses(packages = "io.ternmq.checker")
class LayoutTest {
    @ArchTest
    static final ArchRule workloadsFaultsAndRulesMeetOnlyInTheHistory = layeredArchitecture()
            .consideringOnlyDependenciesInLayers()
            .layer("history")
            .definedBy("..checker.history")
            .layer("rule")
            .definedBy("..checker.rule")
            .layer("client")
            .definedBy("..checker.client")
            .layer("workload")
            .definedBy("..checker.workload")
            .layer("testbed")
            .definedBy("..checker.testbed")
            .layer("fault")
            .definedBy("..checker.fault")
            .whereLayer("history")
            .mayNotAccessAnyLayer()
            .whereLayer("rule")
            .mayOnlyAccessLayers("history")
            .whereLayer("client")
            .mayOnlyAccessLayers("history")
            .whereLayer("workload")
            .mayOnlyAccessLayers("history", "client")
            .whereLayer("testbed")
            .mayOnlyAccessLayers("history", "client")
            .whereLayer("fault")
            .mayOnlyAccessLayers("history", "testbed");
}
