package batch

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
)

// Job identifies one run by its grid point and its replication, both counted from 0.
type Job struct{ Point, Replication int }

func (j Job) String() string {
	return fmt.Sprintf("replication %d of point %d", j.Replication, j.Point)
}

// compare orders jobs by point and replication.
func (j Job) compare(k Job) int {
	return cmp.Or(cmp.Compare(j.Point, k.Point), cmp.Compare(j.Replication, k.Replication))
}

// Task is a grid of runs. Each run produces one record.
type Task struct {
	// Key identifies the work, including every setting and the program's version. A directory belongs to one key.
	Key string
	// About describes the key for people, with one line per item and the same order for every key. If keys differ, the
	// error shows the lines that differ.
	About []string
	// RunsKey is like Key, but leaves out what seldom changes a record. A journal with the same RunsKey is resumed if its
	// first run gives the same record again. It may be "".
	RunsKey string
	// Points is the number of points in the grid.
	Points int
	// Need returns how many replications a point needs, given the records of its first replications. It is first called
	// with no records. If the task is sequential, it is called again whenever the requested runs are complete, until it
	// requests no more. It must depend only on its arguments, so that the same runs are made regardless of cores,
	// shards and interruptions.
	Need func(point int, records [][]byte) int
	// Sequential says whether Need depends on the records.
	Sequential bool
	// Run executes a job and returns its record, one line of text without the newline. The same job must give the same
	// bytes. Run is called from several goroutines at once. An error means that the job cannot run, and ends the batch.
	// A run with a failing verdict is still a record. A job that cannot give the same bytes, such as a run in real
	// time, returns a JSON object with "unrepeatable": true. It is then not repeated when the batch resumes.
	Run func(Job) ([]byte, error)
}

func (t Task) check() error {
	var errs []error
	if t.Key == "" || strings.Contains(t.Key, "\n") {
		errs = append(errs, fmt.Errorf("batch: Task.Key is %q, want one line of text", t.Key))
	}
	for i, line := range t.About {
		if strings.Contains(line, "\n") {
			errs = append(errs, fmt.Errorf("batch: Task.About[%d] is %q, want one line of text", i, line))
		}
	}
	if t.Points < 1 {
		errs = append(errs, fmt.Errorf("batch: Task.Points is %d, want at least 1", t.Points))
	}
	if t.Need == nil || t.Run == nil {
		errs = append(errs, errors.New("batch: Task.Need or Task.Run is nil, want both"))
	}
	return errors.Join(errs...)
}

// Records holds the record of each run, by point and replication.
type Records [][][]byte

// Options control how a batch is executed.
type Options struct {
	Workers  int                 // the number of concurrent runs; 0 means one per core
	Progress func(p Progress)    // called at the start and after each run, from one goroutine; may be nil
	Failed   func(r []byte) bool // reports whether a record is from a failed run, for Progress; may be nil

	// Interrupted is called once when the context is canceled, with the finished runs and those in flight, each in order.
	// It is called from the goroutine that calls Progress, and may be nil.
	Interrupted func(finished, running []Job)
}

// Progress describes how far a batch has come.
type Progress struct {
	Done, Known int // finished runs, and runs that are known to be needed
	Resumed     int // finished runs that were already in the journal
	Failed      int // finished runs that failed
	Unreadable  int // unreadable lines of the journal; their runs are repeated
}
