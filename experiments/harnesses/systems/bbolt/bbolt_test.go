// Package bbolt tests one bbolt database whose node crashes: every committed transaction must survive, and the database
// must stay consistent.
package bbolt

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"go.etcd.io/bbolt"

	"lightcone/sim"
	"lightcone/sim/clustertest"
)

func TestCommitsSurviveCrashes(t *testing.T) { clustertest.Run(t, cluster(nil)) }

// TestUnsyncedCommitsAreCaught shows that the harness can fail.
func TestUnsyncedCommitsAreCaught(t *testing.T) {
	r := &recorder{TB: t}
	clustertest.RunN(r, 3, cluster(&bbolt.Options{NoSync: true}))
	if !strings.Contains(r.report, "crash db") {
		t.Errorf("no crash lost data: %s", r.report)
	}
}

// recorder captures the report of a run that is expected to fail.
type recorder struct {
	testing.TB
	report string
}

func (r *recorder) Error(args ...any) { r.report += fmt.Sprint(args...) }

func cluster(options *bbolt.Options) func(*clustertest.Cluster) {
	return func(c *clustertest.Cluster) {
		var committed atomic.Int64 // survives crashes, as a client's memory would
		c.SharedMemory = true
		node := c.Node("db", func() error {
			db, err := open(options)
			if err != nil {
				return err
			}
			if err := db.View(func(tx *bbolt.Tx) error { return verify(tx, committed.Load()) }); err != nil {
				return err
			}
			for {
				if err := db.Update(func(tx *bbolt.Tx) error { return put(tx, committed.Load()) }); err != nil {
					return err
				}
				committed.Add(1)
				time.Sleep(2 * time.Millisecond)
			}
		})
		c.Duration = 6 * time.Second
		c.Faults = []sim.Fault{crashes(node)}
		c.Finally("progress", func() error {
			if committed.Load() < 20 {
				return fmt.Errorf("only %d commits", committed.Load())
			}
			return nil
		})
	}
}

// open opens the database. It creates it under another name first, since bbolt documents that a power failure during
// its first write can leave a file that it cannot open.
func open(options *bbolt.Options) (*bbolt.DB, error) {
	if _, err := os.Stat("db"); os.IsNotExist(err) {
		os.Remove("new")
		db, err := bbolt.Open("new", 0o600, nil)
		if err != nil {
			return nil, err
		}
		if err := errors.Join(db.Close(), os.Rename("new", "db")); err != nil {
			return nil, err
		}
	}
	db, err := bbolt.Open("db", 0o600, options)
	if err != nil {
		return nil, err
	}
	// A killed process may have left its last commit or the rename unsynced. bbolt would trust that commit, and reuse
	// pages that the last synced commit still needs.
	return db, errors.Join(db.Sync(), syncDir("."))
}

func syncDir(name string) error {
	dir, err := os.Open(name)
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}

// crashes returns eight crashes. Some come so soon after a restart that they hit the recovery.
func crashes(node sim.NodeID) (schedule sim.Schedule) {
	var now sim.Time
	for range 8 {
		longest := []time.Duration{30 * time.Millisecond, time.Second}[rand.N(2)]
		now = now.Add(time.Millisecond + rand.N(longest))
		schedule = append(schedule, sim.At{Time: now, Action: sim.Crash{Node: node}})
		now = now.Add(time.Millisecond)
		schedule = append(schedule, sim.At{Time: now, Action: sim.Recover{Node: node}})
	}
	return schedule
}

var bucket = []byte("b")

// The keys are scattered and the values vary in size, so that pages split all over the tree.
func key(i int64) []byte   { return fmt.Appendf(nil, "k%06d", i*7919%100003) }
func value(i int64) []byte { return bytes.Repeat(key(i), 1+int(i%200)) }

func put(tx *bbolt.Tx, i int64) error {
	b, err := tx.CreateBucketIfNotExists(bucket)
	if err != nil {
		return err
	}
	return b.Put(key(i), value(i))
}

func verify(tx *bbolt.Tx, committed int64) error {
	for i := range committed {
		if b := tx.Bucket(bucket); b == nil || !bytes.Equal(b.Get(key(i)), value(i)) {
			return fmt.Errorf("commit %d of %d is lost", i, committed)
		}
	}
	return <-tx.Check()
}
