package main

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/tier"
	"lightcone/protocols/kv"
	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/live"
)

// serverVariable makes the test binary run a server, and has its configuration.
const serverVariable = "LIVEKV_SERVER"

var quiet = slog.New(slog.DiscardHandler)

func TestMain(m *testing.M) {
	cfg := live.Config{}
	if json.Unmarshal([]byte(os.Getenv(serverVariable)), &cfg) != nil {
		m.Run()
		return
	}
	cfg.Log = quiet
	fmt.Fprintln(os.Stderr, runServer(context.Background(), cfg))
	os.Exit(1)
}

// freeAddrs returns addresses below the range from which the kernel takes the ports of outgoing connections.
func freeAddrs(n int) (addrs []string) {
	for len(addrs) < n {
		if l, err := net.Listen("tcp", fmt.Sprint("127.0.0.1:", 10_000+rand.IntN(20_000))); err == nil {
			defer l.Close()
			addrs = append(addrs, l.Addr().String())
		}
	}
	return addrs
}

// child starts a process that ends with the test.
func child(t testing.TB, cmd *exec.Cmd) *exec.Cmd {
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	require.NoError(t, cmd.Start())
	t.Cleanup(func() {
		cmd.Process.Kill()
		cmd.Wait()
	})
	return cmd
}

// cluster has three server processes, and a client in this process.
type cluster struct {
	*client
	t         testing.TB
	dir       string
	addrs     []string
	processes [servers]*exec.Cmd
}

func newCluster(t testing.TB) *cluster {
	c := &cluster{t: t, dir: t.TempDir(), addrs: freeAddrs(servers + 1)}
	for id := range servers {
		c.start(id, true)
	}
	cfg := c.config(servers)
	cfg.Log = quiet
	var err error
	c.client, err = dial(cfg)
	require.NoError(t, err)
	t.Cleanup(c.Close)
	return c
}

func (c *cluster) config(id int) live.Config {
	return live.Config{Cluster: "test", Addrs: c.addrs, Servers: servers, ID: sim.NodeID(id), Dir: filepath.Join(c.dir, fmt.Sprint(id))}
}

func (c *cluster) start(id int, isFirst bool) {
	cfg := c.config(id)
	cfg.FirstStart = isFirst
	text, err := json.Marshal(struct {
		live.Config
		Note, TLS any // these hide the fields that have functions
	}{Config: cfg})
	require.NoError(c.t, err)
	cmd := exec.Command(os.Args[0])
	cmd.Env = append(os.Environ(), serverVariable+"="+string(text))
	cmd.Stderr = new(strings.Builder)
	c.processes[id] = child(c.t, cmd)
}

// kill returns what a server has printed if it had ended by itself.
func (c *cluster) kill(id int) string {
	cmd := c.processes[id]
	cmd.Process.Kill()
	cmd.Wait()
	return fmt.Sprint(cmd.Stderr)
}

// torment kills and suspends servers while clients work, and returns the clients' history.
func torment(t *testing.T, kills, suspensions int, erases bool) check.History {
	c := newCluster(t)
	began := time.Now()
	now := func() sim.Time { return sim.Time(time.Since(began)) }
	var mu sync.Mutex
	var history check.History
	do := func(worker int, op kv.Op) {
		ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
		defer cancel()
		o := check.Operation{Client: worker, Op: op, Invoke: now(), Return: sim.Never}
		if result, err := c.do(ctx, op); err == nil {
			o.Outcome, o.Result, o.Return = check.OK, result, now()
		}
		mu.Lock()
		defer mu.Unlock()
		history = append(history, o)
	}
	const keys = 20
	working, stop := context.WithCancel(context.Background())
	var workers sync.WaitGroup
	for worker := range 4 {
		workers.Go(func() {
			for i := 0; working.Err() == nil; i++ {
				op := kv.Op{Kind: kv.Get, Key: fmt.Sprint(rand.IntN(keys))}
				if rand.IntN(2) == 0 {
					op.Kind, op.Value = kv.Put, fmt.Sprint(worker, ".", i)
				}
				do(worker, op)
				time.Sleep(time.Millisecond)
			}
		})
	}
	defer stop()
	for round := 0; kills > 0 || suspensions > 0; round++ {
		do(4, kv.Op{Kind: kv.Get, Key: "0"}) // the cluster has recovered, and the client knows the leader
		time.Sleep(rand.N(300 * time.Millisecond))
		leader := int(c.leader.Load())
		victims := [][]int{{leader}, {rand.IntN(servers)}, {leader, (leader + 1) % servers}, {0, 1, 2}}[round%4]
		if suspensions > 0 && (round%3 == 2 || kills <= 0) {
			suspensions--
			require.NoError(t, c.processes[victims[0]].Process.Signal(syscall.SIGSTOP))
			time.Sleep(rand.N(time.Second))
			require.NoError(t, c.processes[victims[0]].Process.Signal(syscall.SIGCONT))
			continue
		}
		for _, id := range victims {
			kills--
			if complaint := c.kill(id); !erases {
				require.Empty(t, complaint)
			}
		}
		time.Sleep(rand.N(200 * time.Millisecond))
		for _, id := range victims {
			if erases {
				require.NoError(t, os.RemoveAll(c.config(id).Dir))
			}
			c.start(id, erases)
		}
	}
	stop()
	workers.Wait()
	for key := range keys {
		do(4, kv.Op{Kind: kv.Get, Key: fmt.Sprint(key)})
	}
	slices.SortFunc(history, func(a, b check.Operation) int { return cmp.Compare(a.Invoke, b.Invoke) })
	for i := range history {
		history[i].ID = i
	}
	return history
}

func TestKillsAndSuspensionsKeepTheStoreLinearizable(t *testing.T) {
	tier.OnlyFull(t, "runs real processes for a minute")
	history := torment(t, 100, 20, false)
	for _, o := range history {
		require.Equal(t, check.OK, o.Outcome, "%+v", o)
	}
	report := check.Linearizable(history, check.Options{})
	t.Logf("%d operations: %v", len(history), report)
	require.Equal(t, check.Holds, report.Verdict, report)
}

func TestErasedDirectoriesBreakTheStore(t *testing.T) {
	tier.OnlyFull(t, "runs real processes")
	report := check.Linearizable(torment(t, 10, 0, true), check.Options{})
	require.Equal(t, check.Violated, report.Verdict, report)
}

func TestTheFrontReadsAValueAfterTheLeaderIsKilled(t *testing.T) {
	tier.OnlyFull(t, "runs real processes")
	c := newCluster(t)
	request := func(method, path, body string) *httptest.ResponseRecorder {
		w := httptest.NewRecorder()
		handler(c.client).ServeHTTP(w, httptest.NewRequest(method, path, strings.NewReader(body)))
		return w
	}
	var leader int
	_, err := fmt.Sscanf(request("PUT", "/greeting", "hello").Body.String(), "stored; node %d leads", &leader)
	require.NoError(t, err)
	c.kill(leader)
	require.Equal(t, "hello", request("GET", "/greeting", "").Body.String())
	require.Equal(t, http.StatusNotFound, request("GET", "/other", "").Code)
	require.Equal(t, http.StatusBadRequest, request("PUT", "/large", strings.Repeat("x", maxValue+1)).Code)
}
