// Package outage finds the times in which a service failed its clients, and words the notes about them.
//
// A protocol says from its state whether it can serve, but a slow disk, processor or link changes no state. A stall is a
// time in which clients reach the service and keep trying, and all of their reads or all of their writes go without success
// for longer than they are prepared to wait. It takes more unanswered attempts than chance explains, so a history with few
// operations shows no stall. [Record.AddStalls] finds stalls, and needs nothing from the protocol.
//
// A service is dead if its clients got almost nothing, or if it is down at the end of the run. [Service.Dead] finds that, and
// its cause.
package outage
