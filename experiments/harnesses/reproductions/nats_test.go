//go:build linux

package reproductions

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// requestTimeout is short because a server without a leader drops requests, which the tests then retry.
const requestTimeout = 2 * time.Second

// The tag lets a test place a stream on a server. Some tests time a signal by the debug log.
const serverConfig = `
server_name: %[1]q
server_tags: [%[1]q]
listen: %[2]q
http: %[3]q
debug: true
jetstream {
	store_dir: %[4]q
	sync_interval: always
	%[5]s
}
`

const clusterConfig = `
cluster {
	name: test
	listen: %q
	routes: [%s]
}
`

type natsServer struct {
	process
	clientAddress  string
	monitorAddress string
	routeAddress   string
	storeDir       string
}

type natsCluster []*natsServer

// newNATS configures servers that sync every write, and does not start them. A single server is standalone.
func newNATS(t *testing.T, size int, jetStreamSettings string) natsCluster {
	t.Helper()
	var cluster natsCluster
	var routes []string
	for i := range size {
		s := &natsServer{
			process:        process{name: fmt.Sprintf("nats-%d", i), binary: natsRelease.build(t)},
			clientAddress:  freeAddress(t),
			monitorAddress: freeAddress(t),
			routeAddress:   freeAddress(t),
			storeDir:       t.TempDir(),
		}
		cluster = append(cluster, s)
		routes = append(routes, fmt.Sprintf(`"nats://%s"`, s.routeAddress))
	}
	for _, s := range cluster {
		config := fmt.Sprintf(serverConfig, s.name, s.clientAddress, s.monitorAddress, s.storeDir, jetStreamSettings)
		if size > 1 {
			config += fmt.Sprintf(clusterConfig, s.routeAddress, strings.Join(routes, ", "))
		}
		file := filepath.Join(t.ArtifactDir(), s.name+".conf")
		check(t, os.WriteFile(file, []byte(config), 0o600))
		s.args = []string{"--config", file}
	}
	return cluster
}

func startNATS(t *testing.T, size int) natsCluster {
	t.Helper()
	cluster := newNATS(t, size, "")
	cluster.start(t)
	return cluster
}

func (c natsCluster) start(t *testing.T) {
	t.Helper()
	for _, s := range c {
		s.start(t)
	}
}

func (c natsCluster) stop(t *testing.T, signal syscall.Signal) {
	t.Helper()
	for _, s := range c {
		s.stop(t, signal)
	}
}

func (c natsCluster) named(t *testing.T, name string) *natsServer {
	t.Helper()
	for _, s := range c {
		if s.name == name {
			return s
		}
	}
	t.Fatalf("no server is named %q", name)
	return nil
}

// except returns the other servers.
func (c natsCluster) except(server *natsServer) natsCluster {
	var others natsCluster
	for _, s := range c {
		if s != server {
			others = append(others, s)
		}
	}
	return others
}

// connect returns a client of this server. The client does not reconnect, so it sends nothing again after a restart.
func (s *natsServer) connect(t *testing.T) jetstream.JetStream {
	t.Helper()
	var conn *nats.Conn
	retry(t, "connect to "+s.name, func() (err error) {
		conn, err = nats.Connect(s.clientAddress, nats.NoReconnect())
		return err
	})
	t.Cleanup(conn.Close)
	js, err := jetstream.New(conn, jetstream.WithDefaultTimeout(requestTimeout))
	check(t, err)
	return js
}

// placement puts a stream of one replica on this server.
func (s *natsServer) placement() *jetstream.Placement {
	return &jetstream.Placement{Tags: []string{s.name}}
}

// streamFile returns a path in the server's directory for the stream.
func (s *natsServer) streamFile(names ...string) string {
	return filepath.Join(s.storeDir, "jetstream", "$G", "streams", streamName, filepath.Join(names...))
}

// natsStatus is one server's own view, which is available without a leader.
type natsStatus struct {
	Messages uint64 `json:"messages"`
	Meta     struct {
		Leader string `json:"leader"`
	} `json:"meta_cluster"`
}

func (s *natsServer) status(t *testing.T) natsStatus {
	t.Helper()
	var status natsStatus
	client := http.Client{Timeout: requestTimeout}
	retry(t, "read /jsz of "+s.name, func() error {
		response, err := client.Get("http://" + s.monitorAddress + "/jsz")
		if err != nil {
			return err
		}
		defer response.Body.Close()
		return json.NewDecoder(response.Body).Decode(&status)
	})
	return status
}
