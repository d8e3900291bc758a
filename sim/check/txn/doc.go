// Package txn checks histories of transactions for isolation anomalies, as Elle does.
//
// In a simulation, each client records its transactions in a [Log], and the property [Isolated] checks them.
//
// In a history, a transaction is a [jepsen.Op] whose F is "txn". Its Value and Result are lists of micro-operations:
//
//	[]any{"r", key, nil}           // a read; in the Result, the third element is the value read
//	[]any{"append", key, element}  // for ListAppend
//	[]any{"w", key, value}         // for Register
//
// The checker infers the order of each key's versions, derives write-write, write-read and read-write dependencies
// between transactions, and searches for the cycles that a [Model] forbids. It assumes that lists start empty and that
// no value is written twice to one key. It does not model predicate reads.
//
// A history need not reveal the order of all writes. If the inferred dependencies show no anomaly, the checker searches
// the remaining orders for one without forbidden cycles. That problem is NP-complete, so the search has a budget, and
// the verdict is undecided if the budget runs out. A reported anomaly is always real, given the initial values of
// registers that the report names (see [Options.StartsEmpty]).
//
// References: Kingsbury and Alvaro, "Elle: Inferring Isolation Anomalies from Experimental Observations", VLDB 2020;
// Adya, "Weak Consistency", MIT 1999; Cerone and Gotsman, "Analysing Snapshot Isolation", PODC 2016;
// Cerone, Bernardi and Gotsman, "A Framework for Transactional Consistency Models with Atomic Visibility", CONCUR 2015;
// Biswas and Enea, "On the Complexity of Checking Transactional Consistency", OOPSLA 2019;
// Papadimitriou, "The Serializability of Concurrent Database Updates", JACM 1979.
package txn
