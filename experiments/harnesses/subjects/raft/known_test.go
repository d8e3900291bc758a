package raft

import (
	"flag"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"lightcone/sim/clustertest"
)

// knownBug is a bug in the newest version of the library. README.md describes each one.
type knownBug struct {
	name     string
	symptoms []string
	possible func(*run) bool // whether the run meets the bug's precondition; nil means always
	benign   bool            // the other checks can go on
}

var knownBugs = []knownBug{
	{name: "orphaned-future", symptoms: []string{callDuringShutdown}, benign: true},
	{name: "term-race", symptoms: []string{termGrows}, possible: usesFastPath, benign: true},
	{name: "heartbeat-race", symptoms: []string{oneLeader, logsMatch, machinesAgree, writesSurvive}, possible: usesFastPath},
	{name: "stuck-transfer", symptoms: []string{newLeaderAccepts}},
	{name: "rejected-log", symptoms: []string{followerAccepts}},
	{name: "pipeline-deadlock", symptoms: []string{pipelineSends}},
	{name: "self-removal", symptoms: []string{electsAfterRemoval}},
	{name: "unsynced-snapshot", symptoms: []string{snapshotHasFiles}},
	{name: "stale-voter", symptoms: []string{electsLeader}, possible: configurationsDiffer},
}

func usesFastPath(r *run) bool { return r.fastPath }

// configurationsDiffer reports whether two servers have different configurations, neither of them empty.
func configurationsDiffer(r *run) bool {
	seen := map[string]bool{}
	for id := range r.servers {
		if c := r.configurations[id].Load(); c != nil && len(c.Servers) > 0 {
			seen[fmt.Sprint(c.Servers)] = true
		}
	}
	return len(seen) > 1
}

// snapshotHasFiles is the symptom of a restart that goes wrong while a finished snapshot lacks one of its files.
const snapshotHasFiles = "a finished snapshot has its files"

// excuseRestart reports whether a known bug explains why the server has not recovered its state.
func (n *node) excuseRestart() bool {
	dirs, _ := filepath.Glob("snapshots/*[0-9]")
	for _, dir := range dirs {
		if files, _ := os.ReadDir(dir); len(files) < 2 {
			return n.excuse(snapshotHasFiles, dir+" is incomplete")
		}
	}
	return false
}

var known = flag.String("known", "all", "the known bugs that do not fail the test: all, none, or names from README.md separated by commas")

// checkKnownFlag rejects a name that is not in knownBugs.
func checkKnownFlag() error {
	names := []string{"all", "none"}
	for _, bug := range knownBugs {
		names = append(names, bug.name)
	}
	for name := range strings.SplitSeq(*known, ",") {
		if !slices.Contains(names, name) {
			return fmt.Errorf("-known has %q, want one of %s", name, strings.Join(names, ", "))
		}
	}
	return nil
}

// excuse reports whether a symptom is that of a known bug, or follows one. Unless the bug is benign it ends the run
// early, because later checks would only see the consequences.
func (r *run) excuse(symptom, detail string) bool {
	for _, bug := range knownBugs {
		listed := *known == "all" || slices.Contains(strings.Split(*known, ","), bug.name)
		if listed && slices.Contains(bug.symptoms, symptom) && (bug.possible == nil || bug.possible(r)) {
			log.Printf("harness: known bug %s: %s: %s", bug.name, symptom, detail)
			if !bug.benign {
				r.excused.Store(true)
				r.ended.Store(true)
			}
			return true
		}
	}
	return r.excused.Load()
}

// fail reports a violated check.
func (r *run) fail(check, format string, args ...any) {
	if detail := fmt.Sprintf(format, args...); !r.excuse(check, detail) {
		clustertest.Fail(check, "%s", detail)
	}
}

// violation is a violated check.
type violation struct{ check, detail string }

// failLast reports a violated check at the end of the run, unless another check fails first. It is for violations that
// leave the cluster working. They are common in old versions, where they would otherwise hide rarer bugs.
func (r *run) failLast(check, format string, args ...any) {
	detail := fmt.Sprintf(format, args...)
	log.Printf("harness: %s: %s", check, detail)
	r.postponed.CompareAndSwap(nil, &violation{check, fmt.Sprintf("at %v, %s", clustertest.Now(), detail)})
}
