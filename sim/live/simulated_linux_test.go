package live

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/tier"
	"lightcone/models/fault"
	"lightcone/protocols/kv"
	"lightcone/protocols/raft"
	"lightcone/sim"
	"lightcone/sim/clustertest"
)

// This file runs the package itself, with its goroutines, sockets and files, on the simulated Linux.

// simulated returns the configuration of a node. A node without a state starts anew, so that a lost file shows as lost data.
func simulated(id sim.NodeID, names ...string) Config {
	cfg := Config{Cluster: "test", Servers: len(names) - 1, ID: id, Dir: "data", TLS: certified(1, id.String()), Log: quiet}
	for _, name := range names {
		cfg.Addrs = append(cfg.Addrs, name+":7000")
	}
	_, err := os.Stat(filepath.Join(cfg.Dir, stateFile))
	cfg.FirstStart = errors.Is(err, fs.ErrNotExist)
	return cfg
}

func onSimulatedLinux(t *testing.T) { long.Only(t, "builds the simulated runtime") }

func TestNoAcknowledgedWriteIsLost(t *testing.T) {
	onSimulatedLinux(t)
	clustertest.Run(t, func(c *clustertest.Cluster) {
		c.Node("server", func() error { return Run(context.Background(), simulated(0, "server", "client"), &keeper{}) })
		c.Client("client", func() error {
			client, err := Dial(simulated(1, "server", "client"))
			if err != nil {
				return err
			}
			defer client.Close()
			call := func(request sim.Message, isResponse func(Value) bool) (Value, bool) {
				ctx, cancel := context.WithTimeout(context.Background(), 200*time.Millisecond)
				defer cancel()
				m, err := client.Call(ctx, 0, request, func(m sim.Message) bool { return isResponse(m.(Value)) })
				value, _ := m.(Value)
				return value, err == nil
			}
			acknowledged := 0
			for i := 1; i <= 1000 && acknowledged < 100; i++ {
				v, ok := call(Get{i}, func(v Value) bool { return v.ID == i })
				if ok && v.Number < acknowledged {
					clustertest.Fail("acknowledged writes survive", "read %d after %d was acknowledged", v.Number, acknowledged)
				}
				put := Put{acknowledged + 1, strings.Repeat("x", 4000)} // large enough for a few compactions
				if ok {
					if _, ok := call(put, func(v Value) bool { return v.Number >= put.Number }); ok {
						acknowledged++
					}
				}
				time.Sleep(time.Duration(i%4) * 50 * time.Millisecond)
			}
			if acknowledged < 100 {
				clustertest.Fail("progress", "only %d writes were acknowledged", acknowledged)
			}
			return nil
		})
		c.Duration = 10 * time.Minute
		c.Disk = sim.LatentDisk{Min: time.Millisecond, Max: 50 * time.Millisecond}
		c.Restart = time.Second // Run returns after a failed sync
		c.Faults = []sim.Fault{fault.Chaos(10*time.Second, c.Servers())}
	})
}

func TestTheHuntCatchesPlantedMistakes(t *testing.T) {
	tier.OnlyFull(t, "builds the package four times")
	hunt := func(t *testing.T, flags ...string) (string, error) {
		args := slices.Concat([]string{"test"}, flags, []string{"-run=^TestNoAcknowledgedWriteIsLost$", ".", "-sim.hunt=5m", "-sim.runs=200"})
		cmd := exec.Command("go", args...)
		cmd.Env = append(os.Environ(), "LIGHTCONE_LONG=1")
		out, err := cmd.CombinedOutput()
		return string(out), err
	}
	out, err := hunt(t)
	require.NoError(t, err, out)
	for name, mistake := range map[string]struct{ file, correct, wrong string }{
		"no sync of the file":      {"statewriter.go", "return syncData(w.file)", "return nil"},
		"no sync of the directory": {"store.go", "return s.dir.Sync()", "return nil"},
		"an early message":         {"run.go", "batches <- batch", "n.world.ReleaseWrites(n.ID, n.backlog.syncing.count); batches <- batch"},
	} {
		t.Run(name, func(t *testing.T) {
			source, err := os.ReadFile(mistake.file)
			require.NoError(t, err)
			require.Contains(t, string(source), mistake.correct)
			original, _ := filepath.Abs(mistake.file)
			changed := filepath.Join(t.TempDir(), mistake.file)
			require.NoError(t, os.WriteFile(changed, []byte(strings.Replace(string(source), mistake.correct, mistake.wrong, 1)), 0o666))
			overlay, _ := json.Marshal(map[string]any{"Replace": map[string]string{original: changed}})
			require.NoError(t, os.WriteFile(changed+".json", overlay, 0o666))
			out, err := hunt(t, "-overlay="+changed+".json")
			require.Error(t, err)
			require.Contains(t, out, `"acknowledged writes survive" violated`)
		})
	}
}

func TestALeaseHasExpiredAfterAStall(t *testing.T) {
	onSimulatedLinux(t)
	clustertest.RunN(t, 1, func(c *clustertest.Cluster) {
		c.Client("solo", func() error {
			ctx, stop := context.WithCancel(context.Background())
			defer stop()
			var leaseEnd sim.Local
			return Run(ctx, simulated(0, "solo"), handlers{
				init: func(env *sim.Env) {
					leaseEnd = env.Now() + sim.Local(time.Second)
					env.After(time.Millisecond, nil)
					time.Sleep(time.Minute)
				},
				timeout: func(env *sim.Env) {
					require.Greater(t, env.Now(), leaseEnd)
					require.Equal(t, time.Duration(env.Now()), env.Elapsed())
					stop()
				},
			})
		})
	})
}

func TestAFullDiskStopsTheNode(t *testing.T) {
	onSimulatedLinux(t)
	clustertest.RunN(t, 1, func(c *clustertest.Cluster) {
		c.Client("solo", func() error {
			cfg := simulated(0, "solo")
			err := Run(context.Background(), cfg, handlers{
				init: func(env *sim.Env) {
					env.Persist("k", 1)
					env.After(time.Second, nil)
				},
				timeout: func(env *sim.Env) {
					env.Persist("k", strings.Repeat("x", 200_000))
					env.Send(0, "durable")
				},
				receive: func(*sim.Env, sim.NodeID, sim.Message) { t.Error("the write was acknowledged") },
			})
			require.ErrorContains(t, err, "storing the state in data/state")
			require.ErrorContains(t, err, "no space left")
			require.Equal(t, 1, storedIn(t, cfg.Dir)["k"])
			return nil
		})
		c.Faults = []sim.Fault{sim.Schedule{{Time: sim.Time(100 * time.Millisecond), Action: sim.FullDisk{Name: "full"}}}}
	})
}

func TestAPeerThatStopsInAFrameIsCutOff(t *testing.T) {
	onSimulatedLinux(t)
	clustertest.RunN(t, 1, func(c *clustertest.Cluster) {
		c.Duration = time.Hour
		c.Client("solo", func() error {
			log := make(logLines, 1)
			cfg := Config{Cluster: "test", Addrs: []string{"127.0.0.1:1", "127.0.0.1:2"}, Log: loggerOf(log)}
			client, err := Dial(cfg)
			require.NoError(t, err)
			defer client.Close()
			conn, err := net.Dial("tcp", cfg.Addrs[0])
			require.NoError(t, err)
			greeting, _ := newEncoder(maxHello).append(nil, client.peers.helloFrom(1, 0))
			_, err = conn.Write(append(greeting, mark))
			require.Contains(t, <-log, "ends after 1 bytes")
			return err
		})
	})
}

func TestALinkRecoversWithinSecondsOfTheNetwork(t *testing.T) {
	onSimulatedLinux(t)
	const cut = time.Second
	for _, outage := range []time.Duration{3500 * time.Millisecond, 7 * time.Second, 27 * time.Second, 110 * time.Second} {
		t.Run(outage.String(), func(t *testing.T) {
			clustertest.RunN(t, 1, func(c *clustertest.Cluster) {
				c.Duration = time.Hour
				c.Node("server", func() error { return Run(context.Background(), simulated(0, "server", "client"), &keeper{}) })
				c.Client("client", func() error {
					began := time.Now()
					client, err := Dial(simulated(1, "server", "client"))
					require.NoError(t, err)
					defer client.Close()
					var lastFailure time.Duration
					for i := 0; time.Since(began) < cut+outage+2*ackTimeout; i++ {
						ctx, cancel := context.WithTimeout(context.Background(), 200*time.Millisecond)
						if _, err := client.Call(ctx, 0, Get{i}, func(m sim.Message) bool { return m.(Value).ID == i }); err != nil {
							lastFailure = time.Since(began)
						}
						<-ctx.Done()
						cancel()
					}
					t.Logf("the last call failed %v after the partition", lastFailure-cut-outage)
					require.InDelta(t, cut+outage, lastFailure, float64(ackTimeout))
					require.Greater(t, lastFailure, outage, "the partition has cut the link")
					return nil
				})
				c.Faults = []sim.Fault{sim.Schedule{
					{Time: sim.Time(cut), Action: sim.Cut{Name: "cut", From: []sim.NodeID{0}, To: []sim.NodeID{1}}},
					{Time: sim.Time(cut + outage), Action: sim.Heal{Name: "cut"}},
				}}
			})
		})
	}
}

type groupCommit struct{ sim.LatentDisk }

func (groupCommit) Syncs() sim.SyncMode { return sim.SyncGroup }

func TestLatencyIsThatOfThePlainSimulation(t *testing.T) {
	onSimulatedLinux(t)
	network := sim.ConstantDelay(250 * time.Microsecond)
	disk := groupCommit{sim.LatentDisk{Min: time.Millisecond, Max: 3 * time.Millisecond}}
	servers, err := raft.Factory(raft.Config{Servers: 3, PreVote: true, CheckQuorum: true, SnapshotEvery: 1000})
	require.NoError(t, err)
	const puts, start = 1500, 2 * time.Second
	for _, gap := range []time.Duration{10 * time.Millisecond, time.Millisecond} {
		length := start + 2*puts*gap
		newClient := func() *kv.Client {
			workload := kv.Plain{Keys: 100, Puts: 1, Ops: puts, Think: gap, Open: true}
			return kv.NewClient(kv.ClientConfig{Servers: 3, Timeout: time.Second, Sticky: true, Start: start, Retry: kv.Fixed{}, Workload: workload})
		}
		median := func(c *kv.Client) float64 {
			require.Len(t, c.Latencies, puts)
			return slices.Sorted(slices.Values(c.Latencies))[puts/2].Seconds()
		}
		t.Run(gap.String(), func(t *testing.T) {
			names := []string{"a", "b", "c", "client"}
			clustertest.RunN(t, 1, func(c *clustertest.Cluster) {
				c.Network, c.Disk = network, disk
				for id := range sim.NodeID(3) {
					c.Node(names[id], func() error { return Run(context.Background(), simulated(id, names...), servers(id)) })
				}
				c.Client("client", func() error {
					ctx, cancel := context.WithTimeout(context.Background(), length)
					defer cancel()
					real, plain := newClient(), newClient()
					require.NoError(t, Run(ctx, simulated(3, names...), real))
					w, err := sim.New(sim.Config{Nodes: 4, Servers: 3, Network: network, Disk: disk, New: func(id sim.NodeID) sim.Process {
						if id == 3 {
							return plain
						}
						return servers(id)
					}})
					require.NoError(t, errors.Join(err, w.RunUntil(sim.Time(length))))
					t.Logf("median latency: %.3f ms, and %.3f ms in the plain simulation", 1000*median(real), 1000*median(plain))
					require.InEpsilon(t, median(plain), median(real), 0.1)
					return nil
				})
			})
		})
	}
}
