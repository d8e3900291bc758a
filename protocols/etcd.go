//go:build !noetcd

package protocols

import (
	"lightcone/protocols/declare"
	"lightcone/protocols/etcdraft"
)

func etcd() declare.Protocol { return etcdraft.Protocol() }
