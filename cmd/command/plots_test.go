package command

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/draw/chart"
	"lightcone/internal/testkit/long"
)

func TestTheLoadOfSixProcessorsIsPlotted(t *testing.T) {
	inEmptyDir(t)
	for _, nodes := range long.Size([]int{6}, []int{5, 6, 7, 9}) {
		printed(t, "run", "raft", "--nodes", strconv.Itoa(nodes), "--duration", "1s", "--set", "processor.receive=50us", "--out", "a")
		require.FileExists(t, "a/load.png", "%d nodes", nodes)
	}
}

func TestAPlotCanHaveNoTitle(t *testing.T) {
	inEmptyDir(t)
	const plots = "plot=[{name: bare, y: pings_per_round, no-title: true}, {name: empty, y: pings_per_round, title: ''}]"
	printed(t, "sweep", "small.yaml", "--vary", "network.loss=0,0.1", "--seeds", "2", "--set", plots, "--out", "a")
	printed(t, "plot", "a", "--y", "pings_per_round", "--out", "default.svg")
	printed(t, "plot", "a", "--y", "pings_per_round", "--out", "flag.svg", "--no-title")
	printed(t, "plot", "a", "--y", "pings_per_round", "--out", "empty.svg", "--title", "")
	printed(t, "plot", "a", "--y", "pings_per_round", "--out", "blank.svg", "--title", " ")
	for name, hasTitle := range map[string]bool{
		"default.svg": true,
		"a/empty.svg": true, // as in released versions
		"a/bare.svg":  false,
		"flag.svg":    false,
		"empty.svg":   false,
		"blank.svg":   false,
	} {
		svg, err := os.ReadFile(name)
		require.NoError(t, err)
		require.Equal(t, hasTitle, strings.Contains(string(svg), "<title>"), name)
		require.Equal(t, hasTitle, strings.Contains(string(svg), "font-weight:bold"), name)
	}
}

func TestAFailedPictureCostsNoResult(t *testing.T) {
	long.Only(t, "starts a process")
	const inChild = "LIGHTCONE_TEST_BROKEN_PEN"
	if os.Getenv(inChild) == "" { // the pen cannot be restored for other tests
		child := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
		child.Env = append(os.Environ(), inChild+"=1", "LIGHTCONE_LONG=1")
		out, err := child.CombinedOutput()
		require.NoError(t, err, "%s", out)
		return
	}
	inEmptyDir(t)
	require.NoError(t, os.WriteFile("pair.rbd", []byte("parallel(a(mttf=100h, mttr=1h), b(mttf=100h, mttr=1h))"), 0o644))
	commands := [][]string{
		{"run", "raft", "--duration", "3s", "--crash", "leader@2s", "--set", "processor.receive=50us", "--set", "clocks.drift=-9ppm..9ppm"},
		{"replay", "whole/run/repro.json"},
		{"sweep", "small.yaml", "--vary", "network.loss=0,0.1", "--seeds", "2"},
		{"compare", "raft", "abd", "--duration", "2s", "--seeds", "2"},
		{"availability", "pair.rbd"},
		{"hunt", "kv-hunt", "--set", "params.bug=dirty-read"},
	}
	codes := map[string]int{}
	for _, args := range commands {
		code, out, errs := lightcone(t, append(args, "--out", "whole/"+args[0])...)
		require.Contains(t, []int{exitPass, exitFailed}, code, out+errs)
		codes[args[0]] = code
	}

	for name, draw := range map[string]func(*chart.Figure) ([]byte, error){
		"error": func(*chart.Figure) ([]byte, error) { return nil, errors.New("out of ink") },
		"panic": func(*chart.Figure) ([]byte, error) { panic("out of ink") },
	} {
		chart.Draw(chart.Pen{SVG: draw, PNG: draw, PDF: draw, Alt: func(*chart.Figure) string { return "" }})
		for _, args := range commands {
			dir := filepath.Join(name, args[0])
			code, out, errs := lightcone(t, append(args, "--out", dir)...)
			require.Equal(t, codes[args[0]], code, "%s: %s", dir, out+errs)
			require.Contains(t, strings.Join(strings.Fields(out+errs), " "), "could not be drawn", dir)
			whole, err := os.ReadDir("whole/" + args[0])
			require.NoError(t, err)
			for _, f := range whole {
				isPlot := strings.Contains(".svg .png .pdf", filepath.Ext(f.Name())) && f.Name() != "trace.svg"
				if !isPlot {
					require.FileExists(t, filepath.Join(dir, f.Name()))
				}
			}
		}
	}
}
