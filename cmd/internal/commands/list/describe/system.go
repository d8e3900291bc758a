package describe

import (
	"lightcone/cmd/internal/scenarios/aliases"
	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	"lightcone/internal/studies/topics"
)

// System is the model of a real system.
type System struct {
	Name       string     `json:"name"`
	About      string     `json:"about"`
	Caveat     string     `json:"caveat"`
	Protocol   string     `json:"protocol"`
	Settings   []Setting  `json:"settings"`
	Aliases    []Alias    `json:"aliases"`
	NotModeled []Omission `json:"not_modeled"`
	Decides    string     `json:"decides"` // the kinds of goal, in words
}

// Setting is a key of a system's scenario, with its value as YAML.
type Setting struct {
	Name  string `json:"name"`
	Value string `json:"value"`
}

// Alias is one of the system's own names for a setting or a role.
type Alias struct {
	Name    string `json:"name"`
	Meaning string `json:"meaning"`
}

// Omission is an entry of the key not-modeled, in words.
type Omission struct {
	Scope string `json:"scope"`
	Why   string `json:"why"`
}

// SystemNames returns the names of a catalog's real systems.
func SystemNames(c *scenario.Catalog) (names []string) {
	for _, topic := range topics.Of(c) {
		if topic.Name != "systems" {
			continue
		}
		for _, item := range topic.Items {
			names = append(names, item.Name)
		}
	}
	return names
}

// SystemOf describes a real system of the catalog.
func SystemOf(c *scenario.Catalog, name string) (System, error) {
	study, _ := c.Study(name)
	s, err := c.Read(name+".yaml", study.Scenario())
	if err != nil {
		return System{}, err
	}
	d := System{Name: name, About: s.About, Caveat: s.Caveat, Protocol: s.Protocol, Decides: s.Decides.String()}
	written, _ := document.Parse(name, study.Scenario()) // it has "3 replicas", where the scenario has 6 nodes
	d.Settings = append(d.Settings, Setting{"nodes", written.Get("nodes").Raw})
	for _, key := range written.Get("params").Keys {
		d.Settings = append(d.Settings, Setting{"params." + key.Name, key.Value.Typable()})
	}
	for _, alias := range aliases.Of(s.Written()) {
		d.Aliases = append(d.Aliases, Alias{alias.Name, alias.Meaning})
	}
	for _, gap := range s.NotModeled {
		d.NotModeled = append(d.NotModeled, Omission{gap.Scope(), gap.Why})
	}
	return d, nil
}
