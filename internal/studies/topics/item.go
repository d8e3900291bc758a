package topics

// Item is one entry of a Topic.
type Item struct {
	Name    string `json:"name"`
	About   string `json:"about"`
	Example string `json:"example"` // text for a scenario; set for faults, distributions and metrics

	// Label is the name that people see, if it differs from the Name in result files. Both are accepted as input.
	Label string `json:"label,omitempty"`

	// These are set only for metrics.
	ID    string `json:"id,omitempty"`
	Unit  string `json:"unit,omitempty"`
	Group string `json:"group,omitempty"` // the part of a scenario, or the protocols, that report the metric
}

func item(name, about string) Item { return Item{Name: name, About: about} }

// labeled returns the item with a label, unless that is the same as its name.
func (i Item) labeled(label string) Item {
	if label != i.Name {
		i.Label = label
	}
	return i
}
