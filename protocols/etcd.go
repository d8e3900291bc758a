//go:build !noetcd

package protocols

import (
	"lightcone/protocols/declare"
	"lightcone/protocols/etcdraft"
)

func etcd() declare.Protocol { return etcdraft.Protocol() }

// Deprecated: Use etcdraft.Params instead.
type EtcdRaftParams = etcdraft.Params
