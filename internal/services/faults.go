package services

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"lightcone/experiments/scenario"
	"lightcone/internal/input/document"
	model "lightcone/internal/services/model"
	"lightcone/models/fault"
)

type nodes = []document.NodeRef

// fault replaces the service, instance and zone names in a fault with node numbers.
func (c *composer) fault(f *scenario.Fault, path string) {
	v := c.s.Document().Follow(path)
	c.forgive(v, path)
	before := len(c.problems)
	if f.Node != nil {
		f.Nodes, f.Node = c.resolve(*f.Node, v.Get("node"), path+".node"), nil
	} else {
		f.Nodes = c.list(f.Nodes, path+".nodes")
	}
	f.From, f.To, f.Peers = c.list(f.From, path+".from"), c.list(f.To, path+".to"), c.list(f.Peers, path+".peers")
	if f.Kind == "partition" {
		c.sides(f, path+".to")
	}
	if f.Instance != nil && v.Get("service") == nil {
		c.bad(path+".instance", "an instance without a service", "a service key in the same fault")
	}
	if form, ok := fault.FormOf(f.Kind); ok {
		c.aim(f, form, path)
	}
	if len(c.problems) > before {
		standIn(f, v)
	}
}

// forgive removes the errors that were reported because a fault uses names where a protocol scenario expects node
// numbers or roles.
func (c *composer) forgive(v *document.Value, path string) {
	c.problems = slices.DeleteFunc(c.problems, func(p document.Problem) bool {
		rest, ok := strings.CutPrefix(p.Path, path+".")
		list, _, item := strings.Cut(rest, "[")
		return ok && (rest == "node" || item && list != "shapes") && v.Follow(rest).Shape == document.Text
	})
}

// standIn gives placeholder nodes to a fault with invalid names, so that its other keys are checked and no error is
// reported twice.
func standIn(f *scenario.Fault, v *document.Value) {
	f.Nodes, f.From, f.To = nodes{0}, nil, nil
	if v.Get("from") != nil || v.Get("to") != nil {
		f.Nodes, f.From, f.To = nil, nodes{0}, nodes{1}
	}
}

// aim sets a fault's target nodes from its service and zone. A random fault without a target applies to all instances,
// but not to controllers.
func (c *composer) aim(f *scenario.Fault, form fault.Form, path string) {
	v, by := c.s.Document().Follow(path), "service"
	if v.Get(by) == nil {
		by = "zone"
	}
	ofNodes, ofLinks := slices.Contains(form.Takes, "nodes"), slices.Contains(form.Takes, "to")
	switch {
	case v.Get(by) != nil && ofNodes:
		c.alone(path, by, "node", "nodes", "from", "to", "trace")
		f.Nodes = c.chosen(f, path)
		c.cut(f, path+"."+by)
	case v.Get(by) != nil && ofLinks:
		c.alone(path, by, "from")
		f.From = c.chosen(f, path)
	case v.Get(by) != nil:
		c.bad(path+"."+by, "the key "+by+" with kind "+f.Kind, "only "+strings.Join(form.Takes, ", "))
	case !ofNodes || ofLinks || v.Get("node") != nil || v.Get("nodes") != nil || f.Trace != "":
	case f.Up != nil || f.Every != nil:
		f.Nodes = c.instances(func(model.Place) bool { return true })
	case f.Instance == nil:
		c.bad(path+".service", "nothing", "the service to target: "+document.OneOf("", c.names())+" (or zone)")
	}
	if f.Zone != "" {
		c.alone(path, "zone", "crews", "instance")
	}
}

// alone reports an error for each of the keys in others that is set at path, since they cannot be combined with key.
func (c *composer) alone(path, key string, others ...string) {
	for _, other := range others {
		if c.s.Document().Follow(path).Get(other) != nil {
			c.bad(path+"."+other, other+" together with "+key, "only one of them")
		}
	}
}

// cut checks that a partition leaves at least one node on its other side.
func (c *composer) cut(f *scenario.Fault, path string) {
	if f.Kind == "partition" && len(f.Nodes) == len(c.places) {
		c.bad(path, "all instances", "only some of them, since the rest form the other side; to cut off the clients, use from and to: [clients]")
	}
}

// sides reports names on the second side of a partition that include a node of the first side.
func (c *composer) sides(f *scenario.Fault, path string) {
	for i, v := range c.s.Document().Follow(path).Items {
		if slices.ContainsFunc(c.called(v.Raw), func(n document.NodeRef) bool { return slices.Contains(f.From, n) }) {
			c.add(v, document.Element(path, i), v.String()+", which includes a node of the other side", "each node on only one side")
		}
	}
}

// chosen returns the instances selected by the keys service, instance and zone.
func (c *composer) chosen(f *scenario.Fault, path string) nodes {
	v, service := c.s.Document().Follow(path), c.number(f.Service)
	unknown := v.Get("service") != nil && service < 0
	if unknown {
		c.bad(path+".service", v.Get("service").String()+", which is not a service", document.OneOf(f.Service, c.names()))
	}
	zone := v.Get("zone")
	list := c.instances(func(p model.Place) bool {
		return (service < 0 || p.Service == service) && (zone == nil || c.in(p, f.Zone))
	})
	switch {
	case zone != nil && len(list) == 0:
		c.bad(path+".zone", zone.String()+", which has no matching instance", document.OneOf(f.Zone, c.zones()))
	case f.Instance == nil || service < 0:
	case *f.Instance < 0 || *f.Instance >= len(list):
		c.bad(path+".instance", "", fmt.Sprint("an instance from 0 to ", len(list)-1))
	default:
		return nodes{list[*f.Instance]}
	}
	return list
}

// list resolves a list of numbers and names to distinct nodes.
func (c *composer) list(read nodes, path string) (all nodes) {
	v := c.s.Document().Follow(path)
	for i, n := range read {
		all = append(all, c.resolve(n, v.Items[i], document.Element(path, i))...)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// resolve returns the node given by a number, or the nodes that a name stands for.
func (c *composer) resolve(read document.NodeRef, v *document.Value, path string) nodes {
	if v.Shape != document.Text {
		if all := len(c.places) + c.users; int(read) >= all {
			c.add(v, path, "", fmt.Sprint("a name, or a node from 0 to ", all-1))
		}
		return nodes{read}
	}
	list := c.called(v.Raw)
	if list == nil {
		c.add(v, path, v.String()+", which is not a service, an instance (such as db/0) or a zone", document.OneOf(v.Raw, slices.Concat(c.names(), c.zones(), []string{"clients"})))
	}
	return list
}

// called returns the nodes that a name stands for. It tries, in order: a service, an instance or controller, a zone,
// and the clients.
func (x *section) called(name string) nodes {
	if service := x.number(name); service >= 0 {
		return x.instances(func(p model.Place) bool { return p.Service == service })
	}
	if i := strings.LastIndexByte(name, '/'); i >= 0 {
		instance, err := strconv.ParseUint(name[i+1:], 10, 31)
		p := model.Place{Service: x.number(name[:i]), Instance: int(instance)}
		if name[i+1:] == "warden" {
			p.Instance, err = model.Warden, nil
		}
		if node := slices.Index(x.places, p); err == nil && node >= 0 {
			return nodes{document.NodeRef(node)}
		}
	}
	list := x.instances(func(p model.Place) bool { return x.in(p, name) })
	if list == nil && (name == "clients" || name == "users") {
		for i := range x.users {
			list = append(list, document.NodeRef(len(x.places)+i))
		}
	}
	return list
}

// number returns a service's index, or -1 if there is no such service.
func (x *section) number(name string) int {
	return slices.IndexFunc(x.keys, func(k *document.Key) bool { return k.Name == name })
}

func (x *section) instances(wanted func(model.Place) bool) (list nodes) {
	for node, p := range x.places {
		if p.Instance != model.Warden && wanted(p) {
			list = append(list, document.NodeRef(node))
		}
	}
	return list
}

// in reports whether a node is in a zone. A node in eu/a is also in eu.
func (x *section) in(p model.Place, zone string) bool {
	return zone != "" && strings.HasPrefix(x.zone(p)+"/", zone+"/")
}

// zones returns the zones that have an instance.
func (x *section) zones() (zones []string) {
	for _, p := range x.places {
		if zone := x.zone(p); zone != "" {
			zones = append(zones, document.Shorten(zone, model.MaxName))
		}
	}
	slices.Sort(zones)
	return slices.Compact(zones)
}
