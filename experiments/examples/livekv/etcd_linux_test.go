package main

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"net/http"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"lightcone/protocols/kv"
)

var value = strings.Repeat("v", 100)

// startEtcd starts three members with their default settings, and returns a function that puts a key at the leader, by gRPC.
func startEtcd(b *testing.B) (put func(key string) error) {
	addrs := freeAddrs(2 * servers)
	peers, clients := addrs[:servers], addrs[servers:]
	members := fmt.Sprintf("e0=http://%s,e1=http://%s,e2=http://%s", peers[0], peers[1], peers[2])
	for i := range servers {
		peer, client := "http://"+peers[i], "http://"+clients[i]
		child(b, exec.Command("etcd", "--name", fmt.Sprint("e", i), "--data-dir", b.TempDir(), "--initial-cluster", members,
			"--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer, "--listen-client-urls", client, "--advertise-client-urls", client))
	}
	leads := func(addr string) bool {
		r, err := http.Get("http://" + addr + "/metrics")
		if err != nil {
			return false
		}
		defer r.Body.Close()
		metrics, _ := io.ReadAll(r.Body)
		return bytes.Contains(metrics, []byte("\netcd_server_is_leader 1"))
	}
	require.Eventually(b, func() bool { return slices.ContainsFunc(clients, leads) }, time.Minute, 200*time.Millisecond)
	leader := clients[slices.IndexFunc(clients, leads)]

	var h2c http.Protocols
	h2c.SetUnencryptedHTTP2(true)
	grpc := &http.Client{Transport: &http.Transport{Protocols: &h2c}}
	return func(key string) error {
		request := slices.Concat([]byte{0x0a, byte(len(key))}, []byte(key), []byte{0x12, byte(len(value))}, []byte(value))
		body := append(binary.BigEndian.AppendUint32([]byte{0}, uint32(len(request))), request...)
		r, err := grpc.Post("http://"+leader+"/etcdserverpb.KV/Put", "application/grpc", bytes.NewReader(body))
		if err != nil {
			return err
		}
		defer r.Body.Close()
		if _, err := io.Copy(io.Discard, r.Body); err != nil || r.Trailer.Get("Grpc-Status") != "0" {
			return fmt.Errorf("etcd has refused a put: %v %v", r.Trailer, err)
		}
		return nil
	}
}

// load puts keys in closed loops for a second, and returns the latencies.
func load(b *testing.B, clients int, put func(key string) error) []time.Duration {
	latencies := make([][]time.Duration, clients)
	end := time.Now().Add(time.Second)
	var all sync.WaitGroup
	for c := range clients {
		all.Go(func() {
			for i := 0; time.Now().Before(end); i++ {
				began := time.Now()
				if err := put(fmt.Sprint("k", (c*31+i)%1000)); err != nil {
					b.Error(err)
					return
				}
				latencies[c] = append(latencies[c], time.Since(began))
			}
		})
	}
	all.Wait()
	return slices.Concat(latencies...)
}

func BenchmarkBesideEtcd(b *testing.B) {
	c := newCluster(b)
	ours := func(key string) error {
		_, err := c.do(context.Background(), kv.Op{Kind: kv.Put, Key: key, Value: value})
		return err
	}
	systems := []func(string) error{ours, startEtcd(b)}
	var alone, together [2][]time.Duration
	for _, put := range systems {
		load(b, concurrency, put)
	}
	rounds := 0
	for ; b.Loop(); rounds++ { // the systems take turns, so that other work on the machine affects them alike
		for i, put := range systems {
			alone[i] = append(alone[i], load(b, 1, put)...)
			together[i] = append(together[i], load(b, concurrency, put)...)
		}
	}
	median := func(all []time.Duration) float64 { return slices.Sorted(slices.Values(all))[len(all)/2].Seconds() }
	b.ReportMetric(float64(len(together[0])/rounds), "puts/s")
	b.ReportMetric(float64(len(together[0]))/float64(len(together[1])), "x-etcd-throughput")
	b.ReportMetric(1000*median(alone[0]), "median-ms")
	b.ReportMetric(median(alone[0])/median(alone[1]), "x-etcd-latency")
}
