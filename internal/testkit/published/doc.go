// Package published lists ten published bugs, as test subjects for a search for bugs.
//
// [Bugs] returns six, in the packages paxos, vr and kafka, which need only network faults and crashes. [Snowflake], [WAL],
// [Riak] and [PreVote] each need a further kind of fault.
//
// Each protocol follows its published description, and has a parameter for each fix. A comment that starts with "Bug" marks
// the faulty lines, and one that starts with "Fix" marks the correction.
//
// The protocols were written with the bugs in mind, but their timers and workloads are not tuned to any search. Do not
// tune them: a change to a message, a timer or a random choice makes earlier measurements incomparable.
package published
