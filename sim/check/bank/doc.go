// Package bank checks Jepsen's bank test, in which clients transfer money between accounts and read all balances.
//
// A transfer has the F "transfer" and a Value such as {"from": 0, "to": 1, "amount": 5}. A read has the F "read", and
// its Result maps each account to its balance. Under snapshot isolation or a stronger model, every read has the same
// total. Like Jepsen's checker, this one tests that invariant; it does not test that a transfer took effect.
package bank
