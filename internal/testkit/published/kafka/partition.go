package kafka

import (
	"fmt"

	"lightcone/sim"
)

const (
	controllerID sim.NodeID = 0
	noLeader     sim.NodeID = -1
)

// Partition is the state that ZooKeeper stores.
type Partition struct {
	Leader  sim.NodeID // -1 if there is no leader
	Epoch   int        // the leader epoch; grows when the controller changes the leader or the ISR
	Version int        // grows with every change, including those that the leader requests
	ISR     BrokerSet  // never empty
}

func (p Partition) String() string {
	return fmt.Sprintf("leader %v epoch %d isr %04b", p.Leader, p.Epoch, p.ISR)
}

// BrokerSet is a set of brokers. Bit i stands for node i.
type BrokerSet uint

func (s BrokerSet) has(id sim.NodeID) bool          { return s&(1<<id) != 0 }
func (s BrokerSet) with(id sim.NodeID) BrokerSet    { return s | 1<<id }
func (s BrokerSet) without(id sim.NodeID) BrokerSet { return s &^ (1 << id) }
