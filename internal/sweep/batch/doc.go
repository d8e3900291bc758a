// Package batch executes the runs of a sweep on all cores or on several machines, and keeps finished runs across
// interruptions.
//
// A Task is a grid of points with replications. Records are ordered by point and replication, so the result does not
// depend on cores, shards or interruptions.
//
//	records, err := batch.Run(ctx, "out/sweep.partial", task, batch.Options{})
//
// # The journal
//
// The directory holds a journal, to which each finished run appends a line with a checksum. Run resumes from the
// journal. It first repeats one of the journal's runs, and returns a ChangedError if the record differs, since the
// program must then have changed. A journal with a different key gives a MismatchError that lists the differences. An
// unreadable line counts as a missing run.
//
// A killed process loses only the runs in flight. A power failure also loses the runs of the last second or two,
// because the journal is synced once a second. If the disk is full, Run returns an error that says so, and can resume
// once there is space.
//
// A lock keeps other processes out of the directory, and is released when its process exits. File systems and platforms
// without such locks have no protection.
//
// # Several machines
//
// RunShard executes one shard of the runs and writes one file. Merge reads the files of all shards. Runs are assigned
// to shards round-robin. If the number of replications depends on their results (Task.Sequential), whole points are
// assigned instead. Each shard runs in its own process, which knows only its index.
//
// Scheduling, copying files between machines, and retries are left to the job scheduler.
package batch
