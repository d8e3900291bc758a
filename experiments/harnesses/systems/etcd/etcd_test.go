// Package etcd tests three embedded etcd servers: every acknowledged put must survive on every member.
package etcd

import (
	"context"
	"flag"
	"fmt"
	"net/url"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/embed"
	"go.uber.org/zap"

	"lightcone/models/fault"
	"lightcone/sim"
	"lightcone/sim/clustertest"
)

var snapshotEvery = flag.Uint64("snapshot-every", 0, "entries between snapshots; 0 means etcd's default")

const faultsEnd = time.Minute

var members = []string{"e1", "e2", "e3"}

func TestAcknowledgedPutsSurvive(t *testing.T) {
	clustertest.Run(t, func(c *clustertest.Cluster) {
		addNodes(c)
		c.Faults = []sim.Fault{fault.Chaos(faultsEnd, c.Servers())}
	})
}

// TestWithoutFaults measures speed: go test -v prints its virtual time and CPU time.
func TestWithoutFaults(t *testing.T) { clustertest.RunN(t, 3, addNodes) }

func addNodes(c *clustertest.Cluster) {
	for _, name := range members {
		c.Node(name, func() error { return serve(name) })
	}
	c.Client("client", writeAndReadBack)
}

func serve(name string) error {
	urls := func(host, port string) []url.URL { return []url.URL{{Scheme: "http", Host: host + ":" + port}} }
	config := embed.NewConfig()
	config.Name = name
	config.Dir = "/data/etcd"
	config.ListenPeerUrls = urls("0.0.0.0", "2380")
	config.ListenClientUrls = urls("0.0.0.0", "2379")
	config.AdvertisePeerUrls = urls(name, "2380")
	config.AdvertiseClientUrls = urls(name, "2379")
	config.InitialCluster = "e1=http://e1:2380,e2=http://e2:2380,e3=http://e3:2380"
	if *snapshotEvery > 0 {
		config.SnapshotCount = *snapshotEvery
		config.SnapshotCatchUpEntries = *snapshotEvery / 2
	}
	server, err := embed.StartEtcd(config)
	if err != nil {
		return err
	}
	return <-server.Err()
}

func connect(endpoints ...string) (*clientv3.Client, error) {
	return clientv3.New(clientv3.Config{
		Endpoints:            endpoints,
		Logger:               zap.NewNop(),
		DialKeepAliveTime:    10 * time.Second,
		DialKeepAliveTimeout: 2 * time.Second,
	})
}

func writeAndReadBack() error {
	client, err := connect("e1:2379", "e2:2379", "e3:2379")
	if err != nil {
		return err
	}
	var acknowledged []string
	for i := 0; clustertest.Now() < sim.Time(faultsEnd); i++ {
		key := fmt.Sprint("k", i)
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		if _, err := client.Put(ctx, key, "v"); err == nil {
			acknowledged = append(acknowledged, key)
		}
		cancel()
		time.Sleep(100 * time.Millisecond)
	}
	if len(acknowledged) == 0 {
		clustertest.Fail("a put succeeds", "none did")
	}
	for _, member := range members {
		found, err := keysOf(member)
		if err != nil {
			clustertest.Fail("every member serves reads", "%s: %v", member, err)
		}
		for _, key := range acknowledged {
			if !found[key] {
				clustertest.Fail("acknowledged puts survive", "%s lacks %s", member, key)
			}
		}
	}
	return nil
}

// keysOf reads all keys from one member. It retries, since TCP and the election need time after the last fault.
func keysOf(member string) (map[string]bool, error) {
	client, err := connect(member + ":2379")
	if err != nil {
		return nil, err
	}
	defer client.Close()
	var response *clientv3.GetResponse
	for range 24 {
		ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
		response, err = client.Get(ctx, "k", clientv3.WithPrefix())
		cancel()
		if err == nil {
			found := map[string]bool{}
			for _, kv := range response.Kvs {
				found[string(kv.Key)] = true
			}
			return found, nil
		}
		time.Sleep(time.Second)
	}
	return nil, err
}
