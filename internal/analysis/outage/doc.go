// Package outage finds the times in which a service failed its clients, and words the notes about them.
//
// Each run has one [Record], which all commands read. It starts with the outages that the protocol declares from its state.
// But a slow disk or a lossy link changes no state, so the clients' history has the last word.
//
// [Silences] divides a history at its successes. These rules say which silences matter:
//
//	rule                  a silence counts if                                 shown as                        file
//	stall                 clients try for longer than their patience, and     an outage, and the note         stall.go
//	                      more reads or writes fail than chance explains      "the service stalled"
//	failover              the store declares no service, a fault begins it,   an outage                       failover.go
//	                      and an attempt fails in it
//	false recovery        it spans two outages, and clients try between them  one outage in place of two      interlude.go
//	unserved site         it is a stall of just one site's clients            "the clients in b get nothing"  site.go
//	Record.DownFor        it is a stall of just the selected clients          the outage of a case in stress  record.go
//	final silence         it ends the run, and outlasts a failover and chance the warning on a dead service   dead.go
//	silenceOverMostOfRun  it takes nine tenths of the run                     "clients got almost nothing"    rules.go
//	BeyondTimeout         its first request waits beyond the timeout          the outages of programs         rules.go
//	Conspicuous           it is the longest, and 20 times the mean            the web page's headline         rules.go
//
// A history with few operations shows no stall. [Record.LongestWait] is no silence, since it ignores the successes of earlier
// writes. It stands in for the failover time of a store that declares no service.
package outage
