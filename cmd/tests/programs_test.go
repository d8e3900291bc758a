//go:build linux

package tests

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestDeadProgramsDoNotPass(t *testing.T) {
	p := newProject(t, "dead-programs")
	p.run(0, "lightcone run healthy.yaml")
	require.Contains(t, p.run(1, "lightcone run crash-loop.yaml"), "restarted 100 times") // every 0.1s, for 10s
	require.Regexp(t, `(?s)deadlock.*deadlocks/main.go:8`, p.run(1, "lightcone run deadlock.yaml"))
	require.Contains(t, p.run(4, "lightcone run server-quits.yaml"), "db quit at")
	p.run(1, "lightcone run server-quits.yaml --set programs.db.restart=always")
	for _, command := range []string{"run", "hunt --runs 3", "sweep --seeds 3"} {
		require.Regexp(t, `nothing\s+was\s+tested`, p.run(4, "lightcone "+command+" client-quits.yaml"))
	}
}

func TestMisspelledReportDoesNotPass(t *testing.T) {
	p := newProject(t, "misspelled-key")
	require.Contains(t, p.run(4, "lightcone run misspelled.yaml"), `{"lightcome":"invoke"`)
}

func TestHuntBoundsOnlyByTheRunsThatWereChecked(t *testing.T) {
	p := newProject(t, "unchecked-runs")
	const seeds = 20
	checked := strings.Count(p.run(0, fmt.Sprintf("for i in $(seq %d); do lightcone run --seed $i; done; true", seeds)), "linearizable")
	out := p.run(0, fmt.Sprint("lightcone hunt --runs ", seeds))
	require.Contains(t, out, fmt.Sprintf("linearizable  %d pass, %d not checked", checked, seeds-checked))
	require.Contains(t, out, fmt.Sprintf("no failure in %d distinct", checked))

	// Now the client does something in every run, although not always an operation.
	p.write("init.go", `package main; import "os"; func init() { os.Mkdir("work", 0o755) }`)
	out = p.run(0, fmt.Sprint("lightcone hunt --runs ", seeds))
	require.Contains(t, out, fmt.Sprintf("linearizable was checked in only %d of them", checked))
}

func TestStartOrderHoldsInASwarm(t *testing.T) {
	p := newProject(t, "start-order")
	require.Contains(t, p.run(1, "lightcone run together.yaml"), "cannot join")
	p.replace("together.yaml", "./leader", "./leader, ready: {port: 80}")
	p.replace("together.yaml", "./follower", "./follower, depends-on: [leader]")
	p.run(0, "lightcone hunt together.yaml --swarm --runs 60 --keep-going")
	p.run(1, "lightcone hunt together.yaml --swarm --runs 60 --shrink 0 --why=false --set start.faults=true")
}
