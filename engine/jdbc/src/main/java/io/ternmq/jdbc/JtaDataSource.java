package io.ternmq.jdbc;

import javax.sql.DataSource;

/** A pool that enlists its connections in the thread's JTA transaction, as a resource to join. */
record JtaDataSource(DataSource pool) {}
