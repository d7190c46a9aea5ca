/**
 * SQL92 message filters, in RocketMQ's dialect: a consumer selects messages with an expression over their properties.
 * <pre>
 *   expression     = and { OR and }
 *   and            = equality { AND equality }
 *   equality       = comparison { ( = | &lt;&gt; ) comparison  |  IS [NOT] NULL }
 *   comparison     = operand { ( &lt; | &lt;= | &gt; | &gt;= ) operand  |  [NOT] BETWEEN operand AND operand
 *                            | [NOT] IN ( text {, text} )  |  [NOT] IN ( number {, number} )
 *                            | [NOT] ( CONTAINS | STARTSWITH | ENDSWITH ) text }
 *   operand        = NOT operand  |  ( + | - ) number  |  ( expression )  |  property  |  text  |  number
 *                  |  TRUE  |  FALSE  |  NULL
 * </pre>
 *
 * <p>Properties are strings. A property compared with a number is parsed as an exact decimal number; if that fails, the
 * message does not match at all, unless an earlier AND or OR has short-circuited. A comparison with a missing property is
 * unknown (SQL's three-valued logic). Filters evaluate records in place. Start at
 * {@link io.ternmq.protocol.filter.SqlFilter}.
 */
@NullMarked
package io.ternmq.protocol.filter;

import org.jspecify.annotations.NullMarked;
