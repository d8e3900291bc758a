package main

import "fmt"

// replicaState summarizes one server's copy of a stream. Messages differ in size, so Bytes acts as
// a weak checksum.
type replicaState struct {
	Messages uint64
	Bytes    uint64
	Last     uint64 `json:"last_seq"`
}

// verifyReplicas requires that the main stream has all its copies, and that the copies of each stream converge.
func verifyReplicas(servers []string, replicas int) {
	eventually("replicas agree", func() error {
		copies, err := readReplicas(servers)
		if err != nil {
			return err
		}
		if len(copies[eventStream]) < replicas {
			return fmt.Errorf("%s has fewer than %d copies: %+v", eventStream, replicas, copies[eventStream])
		}
		for stream, states := range copies {
			distinct := map[replicaState]bool{}
			for _, state := range states {
				distinct[state] = true
			}
			if len(distinct) > 1 {
				return fmt.Errorf("%s: %+v", stream, states)
			}
		}
		return nil
	})
}

// readReplicas returns the states by stream and server.
func readReplicas(servers []string) (map[string]map[string]replicaState, error) {
	copies := map[string]map[string]replicaState{}
	for _, server := range servers {
		var page struct {
			Accounts []struct {
				Streams []struct {
					Name  string
					State replicaState
				} `json:"stream_detail"`
			} `json:"account_details"`
		}
		if err := monitor(server, "jsz?streams=true", &page); err != nil {
			return nil, err
		}
		for _, account := range page.Accounts {
			for _, stream := range account.Streams {
				if copies[stream.Name] == nil {
					copies[stream.Name] = map[string]replicaState{}
				}
				copies[stream.Name][server] = stream.State
			}
		}
	}
	return copies, nil
}
