/** One real client for each protocol, behind one interface. Clients record nothing and check nothing. */
package io.ternmq.checker.client;
