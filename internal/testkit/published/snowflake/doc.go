// Package snowflake generates IDs from the wall clock's millisecond, the worker and a sequence number, as Twitter's Snowflake
// does.
//
// # The bug
//
// A worker refuses requests while its clock is behind the millisecond of its last ID, but resets the sequence number first.
// When the clock reaches that millisecond again, the worker repeats its IDs. With Params.Fix, it checks the clock first.
//
// # Assumptions
//
// Messages may be lost, duplicated, delayed and reordered. Wall clocks may step in either direction. A worker that has
// crashed stays down, since it would forget its last millisecond. The sequence number never overflows.
//
// # References
//
//   - twitter-archive/snowflake issue 6, Duplicate ids possible if clock moves backwards, 2012.
package snowflake
