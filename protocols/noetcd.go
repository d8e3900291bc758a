//go:build noetcd

package protocols

import "lightcone/protocols/declare"

// With the build tag noetcd, the catalog has an empty entry for etcd's Raft. Together with the other protocols, it
// would take a visit to the web page beyond 8 MB, so the page loads it separately.
func etcd() declare.Protocol { return declare.Protocol{} }
