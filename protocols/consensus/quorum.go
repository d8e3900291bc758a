package consensus

import "lightcone/protocols/declare"

// sizesOf returns the sizes of a node's quorums. They are majorities unless the node has the method QuorumSizes.
func sizesOf(n Node) declare.QuorumSizes {
	if flexible, ok := n.(interface{ QuorumSizes() declare.QuorumSizes }); ok {
		return flexible.QuorumSizes()
	}
	return declare.QuorumSizes{}
}
