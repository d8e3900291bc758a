//go:build linux

package reproductions

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"testing"
	"time"
)

// An etcdMember is the only member of an etcd cluster with the default settings.
type etcdMember struct {
	process
	dataDir   string
	clientURL string
}

// etcdRequest and etcdResponse have the fields of etcd's JSON gateway that the tests use.
type etcdRequest struct {
	Key      []byte `json:"key,omitempty"`
	Revision int64  `json:"revision,omitempty"`
	Physical bool   `json:"physical,omitempty"`
}

type etcdResponse struct {
	Header struct {
		Revision int64 `json:"revision,string"`
	} `json:"header"`
	Hash            uint32 `json:"hash"`
	HashRevision    int64  `json:"hash_revision,string"`
	CompactRevision int64  `json:"compact_revision,string"`
}

// startEtcd starts a member, and does not wait until it serves.
func startEtcd(t *testing.T) *etcdMember {
	t.Helper()
	peerURL := "http://" + freeAddress(t)
	m := &etcdMember{
		process:   process{name: "etcd", binary: etcdRelease.build(t)},
		dataDir:   t.TempDir(),
		clientURL: "http://" + freeAddress(t),
	}
	m.args = []string{
		"--data-dir", m.dataDir,
		"--listen-client-urls", m.clientURL,
		"--advertise-client-urls", m.clientURL,
		"--listen-peer-urls", peerURL,
		"--initial-advertise-peer-urls", peerURL,
		"--initial-cluster", "default=" + peerURL,
	}
	m.start(t)
	return m
}

// serves reports whether a linearizable read succeeds.
func (m *etcdMember) serves() bool {
	_, err := m.post("kv/range", etcdRequest{Key: []byte("any")}, time.Second)
	return err == nil
}

// call sends a request that must succeed.
func (m *etcdMember) call(t *testing.T, method string, request etcdRequest) etcdResponse {
	t.Helper()
	response, err := m.post(method, request, patience)
	check(t, err)
	return response
}

func (m *etcdMember) post(method string, request etcdRequest, timeout time.Duration) (etcdResponse, error) {
	body, err := json.Marshal(request)
	if err != nil {
		return etcdResponse{}, err
	}
	client := http.Client{Timeout: timeout}
	response, err := client.Post(m.clientURL+"/v3/"+method, "application/json", bytes.NewReader(body))
	if err != nil {
		return etcdResponse{}, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return etcdResponse{}, fmt.Errorf("%s: %s", method, response.Status)
	}
	var decoded etcdResponse
	err = json.NewDecoder(response.Body).Decode(&decoded)
	return decoded, err
}
