package simtest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"

	"lightcone/internal/host/build"
	"lightcone/internal/host/retest"
	"lightcone/internal/search"
	"lightcone/internal/search/harness"
)

// Under Main, a failure is replayed in a new process. Reruns in one process share a library's package variables, so they can
// agree on a failure that no printed command would repeat.

// replayVariable is the environment variable that gives the new process its replayJob, as JSON.
const replayVariable = "LIGHTCONE_REPLAY_JOB"

// replayJob names the runs that a new process should make.
type replayJob struct {
	Call   callID
	Seed   uint64
	Case   string // the file with the minimized run, or "" if that run cannot be stored
	Result string // the file to write
}

// callID identifies a call to Run or Hunt across processes.
type callID struct {
	Test   string
	Number int64
}

// callCounts is keyed by a test's name, since a test may pass a new wrapper of its T to each call.
var callCounts sync.Map

// identifyCall numbers a call to Run or Hunt. It also returns this process's job, or nil in an ordinary process.
func identifyCall(t testing.TB) (callID, *replayJob) {
	if !retest.Patched {
		return callID{}, nil
	}
	name := t.Name()
	count, known := callCounts.LoadOrStore(name, new(atomic.Int64))
	if !known {
		t.Cleanup(func() { callCounts.Delete(name) }) // for go test -count
	}
	id := callID{Test: name, Number: count.(*atomic.Int64).Add(1)}
	var job replayJob
	if json.Unmarshal([]byte(os.Getenv(replayVariable)), &job) != nil {
		return id, nil
	}
	harness.SkipKept()
	return id, &job
}

// replay makes the runs of a job, and describes how they end.
func (s *swarm) replay(job *replayJob) (string, error) {
	seed, err := s.ending(s.trialOf(job.Seed))
	if err != nil || job.Case == "" {
		return seed, err
	}
	c, err := s.readCase(job.Case)
	if err != nil {
		return "", err
	}
	minimized, err := s.ending(c.trial)
	return seed + "; minimized: " + minimized, err
}

func (s *swarm) ending(t search.Trial) (string, error) {
	a, err := s.attempt(t, watch{strict: true})
	if err != nil {
		return "", err
	}
	result := "pass"
	if a.failed() {
		result = a.outcome().Symptom
	}
	return fmt.Sprintf("%s, digest %016x", result, a.res.Digest), nil
}

// serve is all that the new process does.
func (s *swarm) serve(job *replayJob) {
	result, err := s.replay(job)
	if err != nil {
		result = err.Error()
	}
	if err := os.WriteFile(job.Result, []byte(result), 0o600); err != nil {
		s.t.Errorf("%v", err)
	}
}

// checkInNewProcess returns an error if a failure differs in a new process. If it cannot tell, it logs why.
func (s *swarm) checkInNewProcess(f *finding) error {
	if !retest.Patched || f.IsSaved { // a saved run comes from another process
		return nil
	}
	here, there, err := s.replayInBothProcesses(f)
	if err != nil {
		s.t.Logf("the failure was not replayed in a new process, so it may not repeat: %v", err)
		return nil
	}
	if here == there {
		return nil
	}
	const format = "a failure does not repeat in a new process: %s\n    this process: %s\n    a new one:    %s"
	return nondeterministic(f.Seed, fmt.Errorf(format, attemptOf(f.Best.Outcome).headline(), here, there))
}

func (s *swarm) replayInBothProcesses(f *finding) (here, there string, err error) {
	dir, err := os.MkdirTemp("", "lightcone-replay-")
	if err != nil {
		return "", "", err
	}
	defer os.RemoveAll(dir)
	job := &replayJob{Call: s.id, Seed: f.Seed, Result: filepath.Join(dir, "result")}
	if k, err := s.caseOf(f); err == nil {
		job.Case = filepath.Join(dir, "case.json")
		if err := k.Write(job.Case); err != nil {
			return "", "", err
		}
	}
	if here, err = s.replay(job); err != nil {
		return "", "", err
	}
	there, err = s.replayInNewProcess(job)
	return here, there, err
}

func (s *swarm) replayInNewProcess(job *replayJob) (string, error) {
	const half = 5 // the report needs time too
	ctx, cancel := harness.WithinTimeout(context.Background(), s.t, half)
	defer cancel()
	cmd, err := retest.Command(ctx, job.Call.Test)
	if err != nil {
		return "", err
	}
	encoded, _ := json.Marshal(job) // it has only strings and numbers
	cmd.Env = append(cmd.Env, replayVariable+"="+string(encoded))
	_, exit := build.Output(cmd) // once the result is written, the rest of the test may fail
	result, err := os.ReadFile(job.Result)
	if err != nil {
		return "", errors.Join(fmt.Errorf("%s did not complete this call when it ran alone", job.Call.Test), ctx.Err(), exit)
	}
	return string(result), nil
}
