//go:build unix

package command

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/files/resultdir"
	"lightcone/internal/hunt"
	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/tier"
)

// withFileLimit runs the command with a limit on the size of files, in blocks of 512 bytes. That stands for a full disk.
func withFileLimit(t *testing.T, blocks int, line string) (code int) {
	t.Helper()
	own, _, _ := start(t, strings.Fields(line)...)
	cmd := exec.Command("sh", append([]string{"-c", fmt.Sprintf(`ulimit -f %d; exec "$@"`, blocks), "sh"}, own.Args...)...)
	cmd.Env = own.Env
	_ = cmd.Run()
	return cmd.ProcessState.ExitCode()
}

// killWhile starts a command, and kills it some time after isReady. It reports whether the command was still running.
func killWhile(t *testing.T, line string, isReady func() bool, delay time.Duration) bool {
	t.Helper()
	cmd, _, _ := start(t, strings.Fields(line)...)
	require.NoError(t, cmd.Start())
	ended := make(chan error, 1)
	go func() { ended <- cmd.Wait() }()
	for len(ended) == 0 && !isReady() {
		runtime.Gosched()
	}
	time.Sleep(delay)
	_ = cmd.Process.Kill()
	<-ended
	return cmd.ProcessState.ExitCode() == -1
}

func TestEarlierResultsSurviveKillsAndAFullDisk(t *testing.T) {
	tier.OnlyFull(t, "starts about a hundred processes, and kills them by the wall clock")
	const hunting = "hunt kv-hunt --duration 3s --reruns 5 --why=false -o r --set params.bug="
	for name, c := range map[string]struct {
		earlier, later string
		code           int
	}{
		"sweep": {"sweep pingpong-loss --seeds 20 -o r", "sweep pingpong-loss --seeds 30 --fresh -o r", exitPass},
		"hunt":  {hunting + "no-dedup", hunting + "volatile-sessions", exitFailed},
		"run":   {"run raft --duration 5s -o r", "run raft --duration 10s -o r", exitPass},
	} {
		t.Run(name, func(t *testing.T) {
			inEmptyDir(t)
			exits(t, c.code, c.earlier)
			earlier := contents(t, "r")
			began := time.Now()
			cmd, _, _ := start(t, strings.Fields(c.later)...)
			_ = cmd.Run()
			took := time.Since(began)
			later := contents(t, "r")
			require.NotEqual(t, earlier, later)
			restore := func() {
				t.Chdir(t.TempDir())
				require.NoError(t, os.Mkdir("r", 0o755))
				for name, text := range earlier {
					putFile(t, filepath.Join("r", name), text)
				}
			}
			isSaving := func() bool {
				found, _ := filepath.Glob(".lightcone-*/new")
				return found != nil
			}

			// Saving takes a small share of the time, so every other kill aims at it.
			moments := rand.New(rand.NewPCG(7, uint64(tier.Offset())))
			killed := 0
			for attempt := 0; killed < 20; attempt++ {
				require.Less(t, attempt, 200, "the command keeps ending before it is killed")
				restore()
				isReady, within := func() bool { return true }, took
				if killed%2 == 1 {
					isReady, within = isSaving, 5*time.Millisecond
				}
				if killWhile(t, c.later, isReady, time.Duration(moments.Int64N(int64(within)))) {
					killed++
				}
				dir := "r"
				if moved, _ := filepath.Glob(".lightcone-*/old"); moved != nil && !begun("r") { // killed between the two renames
					dir = moved[0]
					t.Log("the earlier results are in", dir)
				}
				require.Contains(t, []map[string]string{earlier, later}, contents(t, dir))
			}

			for _, blocks := range []int{0, 1, 8} {
				restore()
				require.Equal(t, exitUsage, withFileLimit(t, blocks, c.later), "%d blocks", blocks)
				require.Equal(t, earlier, contents(t, "r"))
				require.False(t, isSaving(), "a temporary folder is left")
			}
			exits(t, c.code, strings.ReplaceAll(c.later, " --fresh", "")) // a sweep resumes
			require.Equal(t, later, contents(t, "r"))
			there, err := resultdir.Rule{}.Check("r")
			require.NoError(t, err)
			require.True(t, there.IsWhole)
		})
	}
}

func TestShowLeavesNothingOnAFullDisk(t *testing.T) {
	long.Only(t, "starts a process")
	inEmptyDir(t)
	require.Equal(t, exitUsage, withFileLimit(t, 0, "show raft -o mine"))
	require.Empty(t, contents(t, "mine"))
}

func TestTraceWritesThroughPipesAndLinks(t *testing.T) {
	inEmptyDir(t)
	require.NoError(t, os.Symlink("target", "link"))
	exits(t, exitPass, "trace small.yaml -o link")
	want, err := os.ReadFile("target")
	require.NoError(t, err)

	require.NoError(t, exec.Command("mkfifo", "pipe").Run())
	read := make(chan []byte)
	go func() {
		data, _ := os.ReadFile("pipe")
		read <- data
	}()
	exits(t, exitPass, "trace small.yaml -o pipe")
	info, err := os.Stat("pipe")
	require.NoError(t, err)
	require.Equal(t, os.ModeNamedPipe, info.Mode().Type())
	require.Equal(t, want, <-read)
}

// unreliableEcho is a node that loops forever in some runs. With WRONG below 1, it answers wrongly in others.
const unreliableEcho = `#!/usr/bin/env python3
import json, random, sys
fate = random.random()
for line in sys.stdin:
    m = json.loads(line); b = m["body"]
    r = {"type": b["type"] + "_ok", "in_reply_to": b["msg_id"]}
    while fate < LOOPS: pass
    if b["type"] == "echo":
        r["echo"] = "wrong" if fate > WRONG else b["echo"]
    print(json.dumps({"src": m["dest"], "dest": m["src"], "body": r}), flush=True)
`

func withEcho(t *testing.T, loops, wrong, options string) {
	long.Only(t, "runs Python in real time")
	if _, err := exec.LookPath("python3"); err != nil || runtime.GOOS != "linux" {
		t.Skip("needs python3 on Linux")
	}
	inEmptyDir(t)
	node := strings.NewReplacer("LOOPS", loops, "WRONG", wrong).Replace(unreliableEcho)
	require.NoError(t, os.WriteFile("echo.py", []byte(node), 0o755))
	putFile(t, "echo.yaml", "{nodes: 1, duration: 500ms, maelstrom: {bin: echo.py, workload: echo, rate: 20"+options+"}}")
}

func TestBudgetNamesAStuckSeed(t *testing.T) {
	withEcho(t, "0.2", "1", ", step-timeout: 1m")
	cmd, out, errs := start(t, "hunt", "echo.yaml", "--budget", "8s", "--workers", "1", "--json")
	_ = cmd.Run()
	require.Equal(t, exitUndecided, cmd.ProcessState.ExitCode(), errs)
	var s hunt.Summary
	require.NoError(t, json.Unmarshal([]byte(out.String()), &s))
	require.Equal(t, map[string]int{"pass": 6, "undecided": 1}, s.Verdicts)
	require.Contains(t, s.Notes[0], "seed 7 ")
	require.Empty(t, s.Worth)
}

func TestErrorInOneSeedKeepsTheFailuresOfOthers(t *testing.T) {
	withEcho(t, "0.2", "0.6", ", step-timeout: 1s")
	s := jsonOf[hunt.Summary](t, exitFailed, "hunt echo.yaml --runs 10 --keep-going")
	require.Equal(t, map[string]int{"pass": 6, "undecided": 1, "violation": 3}, s.Verdicts)
	require.Equal(t, uint64(10), s.Failures[2].Seed, "the hunt goes on after seed 7")
	exits(t, exitFailed, "replay out/echo-1/repro.json")
}

func TestSweepInRealTimeResumes(t *testing.T) {
	withEcho(t, "0", "1", ", runtime: real-time")
	const line = "sweep echo.yaml --seeds 5 --workers 1 -o r"
	cmd, _, errs := start(t, strings.Fields(line)...)
	require.NoError(t, cmd.Start())
	ended := make(chan error, 1)
	go func() { ended <- cmd.Wait() }()
	for range 2 { // the first line of the journal is no run
		_, over := grown(t, 1, ended)
		require.False(t, over, errs)
	}
	require.NoError(t, cmd.Process.Signal(syscall.SIGINT))
	<-ended
	require.Contains(t, contents(t, "r.partial")["journal"], `"digest"`)
	require.Equal(t, 5, jsonOf[struct{ Runs int }](t, exitPass, line).Runs)
}
