package services

import (
	"cmp"

	"lightcone/sim"
)

// Place identifies a node by its service and instance.
type Place struct {
	Service  int // index in System.Services
	Instance int // from 0, or Warden
}

// Warden is the Instance number of a service's controller: the node that runs health checks, autoscaling and load
// reports.
const Warden = -1

// Places returns the Place of each node, excluding users. Each service has its instances, followed by a controller if
// it needs one.
func (s *System) Places() (places []Place) {
	for i := range s.Services {
		for j := range s.Services[i].Most() {
			places = append(places, Place{i, j})
		}
		if s.Services[i].hasController() {
			places = append(places, Place{i, Warden})
		}
	}
	return places
}

// Most returns the maximum number of instances.
func (s *Service) Most() int {
	if s.Scale != nil {
		return s.Scale.Max
	}
	return s.atFirst()
}

func (s *Service) atFirst() int {
	if s.Scale != nil {
		return cmp.Or(s.Instances, s.Scale.Min, 1)
	}
	return cmp.Or(s.Instances, 1)
}

func (s *Service) hasController() bool { return s.Health != nil || s.Scale != nil || s.Reports > 0 }

// row returns n consecutive node IDs, starting at first.
func row(first sim.NodeID, n int) []sim.NodeID {
	ids := make([]sim.NodeID, n)
	for i := range ids {
		ids[i] = first + sim.NodeID(i)
	}
	return ids
}
