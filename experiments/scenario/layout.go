package scenario

import "lightcone/internal/setup/layout"

// Layout returns the sites and failure domains of the nodes, for lightcone's own packages.
func (s *Scenario) Layout() layout.Layout {
	var paths []string
	if s.Domains != nil {
		paths = s.Domains.tree(s.NodeCount()).Places
	}
	if s.Clients == nil {
		return layout.New(s.NodeCount(), s.Regions, paths, 0, nil)
	}
	return layout.New(s.NodeCount(), s.Regions, paths, s.Clients.Count, s.Clients.Regions)
}
