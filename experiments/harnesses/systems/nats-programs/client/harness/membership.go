package main

import (
	"errors"
	"fmt"
	"log"
	"slices"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// membership is the workload of an operator who changes the servers that hold the main stream.
//
// The operator follows the manual: one change at a time, and only while all replicas are current.
type membership struct {
	js        jetstream.JetStream
	operator  jetstream.JetStream
	config    jetstream.StreamConfig // as the stream was created
	consumers []*consumer
	elections *elections

	servers  []string // all but the one that a request has tried to remove from the cluster
	replicas int      // after the last change that succeeded
	vacated  string   // the server that the last change took the stream from, if any
	unsure   bool     // the last change may take effect at any time, so no other may follow
	finished bool
}

func (m *membership) operations() []operation {
	return []operation{{name: "change the membership", send: m.change, pause: 3 * time.Second, required: true}}
}

func (m *membership) change() {
	if m.unsure || m.finished {
		return
	}
	peers, err := m.settledPeers()
	if err != nil {
		return
	}
	changes := []func(peer string){m.scale}
	if m.replicas < len(m.servers) {
		changes = append(changes, m.move)
		if m.replicas >= 3 {
			changes = append(changes, m.removePeer)
		}
	}
	// The other streams must survive too, and they keep the first number of replicas.
	if len(m.servers) > 3 && m.replicas == 3 && m.config.Replicas == 3 {
		changes = append(changes, m.removeServer)
	}
	// A server that leaves a group forgets its terms and votes.
	m.elections.stop()
	pick(changes...)(pick(peers...))
}

func (m *membership) scale(string) {
	config := m.config
	for config.Replicas = m.replicas; config.Replicas == m.replicas; {
		config.Replicas = min(pick(1, 3, 5), len(m.servers))
	}
	log.Printf("scaling from %d to %d replicas", m.replicas, config.Replicas)
	if _, err := m.js.UpdateStream(background, config); m.succeeded(err) {
		m.replicas = config.Replicas
		m.vacated = ""
	}
}

func (m *membership) move(peer string) {
	log.Printf("moving the stream off %s", peer)
	request := map[string]string{"server": peer}
	if m.succeeded(call(m.operator, "ACCOUNT.STREAM.MOVE.$G."+eventStream, request, nil)) {
		m.vacated = peer
	}
}

func (m *membership) removePeer(peer string) {
	log.Printf("removing %s from the stream", peer)
	request := map[string]string{"peer": peer}
	if m.succeeded(call(m.js, "STREAM.PEER.REMOVE."+eventStream, request, nil)) {
		m.vacated = peer
	}
}

// removeServer is the last change of a run, since the operator does not wait for the other streams.
func (m *membership) removeServer(peer string) {
	log.Printf("removing %s from the cluster", peer)
	m.servers = slices.DeleteFunc(slices.Clone(m.servers), func(s string) bool { return s == peer })
	m.finished = true
	if m.succeeded(call(m.operator, "SERVER.REMOVE", map[string]string{"peer": peer}, nil)) {
		m.vacated = peer
	}
}

// succeeded records the outcome of a change.
func (m *membership) succeeded(err error) bool {
	log.Printf("the change returned %v", err)
	// Even an error from a server can come after the change was committed.
	if err != nil && !errors.Is(err, nats.ErrNoResponders) {
		m.unsure = true
	}
	return err == nil
}

// settledPeers returns the stream's servers, or an error if the last change is not complete.
func (m *membership) settledPeers() ([]string, error) {
	var stream jetstream.StreamInfo
	if err := call(m.js, "STREAM.INFO."+eventStream, nil, &stream); err != nil {
		return nil, fmt.Errorf("%s: %w", eventStream, err)
	}
	replicas := stream.Config.Replicas
	if !m.unsure && replicas != m.replicas {
		return nil, fmt.Errorf("%s is set to %d replicas, want %d", eventStream, replicas, m.replicas)
	}
	peers, err := currentPeers(stream.Cluster, replicas)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", eventStream, err)
	}
	if !m.unsure && slices.Contains(peers, m.vacated) {
		return nil, fmt.Errorf("%s is still on %s", eventStream, m.vacated)
	}
	for _, c := range m.consumers {
		var info jetstream.ConsumerInfo
		if err := call(m.js, "CONSUMER.INFO."+eventStream+"."+c.name, nil, &info); err != nil {
			return nil, fmt.Errorf("%s: %w", c.name, err)
		}
		if _, err := currentPeers(info.Cluster, replicas); err != nil {
			return nil, fmt.Errorf("%s: %w", c.name, err)
		}
	}
	return peers, nil
}

// currentPeers returns a group's servers, or an error unless it has the given number and all are current.
func currentPeers(group *jetstream.ClusterInfo, want int) ([]string, error) {
	if group == nil || group.Leader == "" {
		return nil, errors.New("no leader")
	}
	peers := []string{group.Leader}
	for _, follower := range group.Replicas {
		if !follower.Current {
			return nil, fmt.Errorf("the replica on %s is not current", follower.Name)
		}
		peers = append(peers, follower.Name)
	}
	if len(peers) != want {
		return nil, fmt.Errorf("the replicas are on %v, want %d", peers, want)
	}
	return peers, nil
}

func (m *membership) verify() {
	eventually("a change of membership completes", func() error {
		peers, err := m.settledPeers()
		if err != nil {
			return err
		}
		m.replicas = len(peers)
		for _, peer := range peers {
			if !slices.Contains(m.servers, peer) { // the request to remove it was lost
				m.servers = append(m.servers, peer)
			}
		}
		return nil
	})
}
