package scenario

import (
	"fmt"
	"strings"
	"time"

	"lightcone/internal/input/document"
)

// domains checks the tree of failure domains, and that every node has a place in it.
func (c *checker) domains() {
	const path = "$.domains"
	d := c.Domains
	if d == nil || !c.has("domains", "levels") || concerns(c.given, path) {
		return
	}
	before := len(c.problems)
	for i := range d.Levels {
		c.level(&d.Levels[i], document.Element(path+".levels", i))
	}
	ways := 0
	for _, key := range []string{"places", "spread", "groups"} {
		if c.has("domains", key) {
			ways++
		}
	}
	switch {
	case c.system != nil: // the system's zones determine the placement
	case ways != 1:
		c.bad(path, fmt.Sprintf("%d of places, spread and groups", ways), "exactly one of them, to place the nodes")
	case d.Spread != nil:
		c.sizes(d.Spread, path+".spread")
		if len(d.Spread) != len(d.Levels) {
			c.bad(path+".spread", document.Counting(len(d.Spread), "item"), fmt.Sprintf("one for each level, %d", len(d.Levels)))
		}
	case d.Groups != nil:
		c.sizes(d.Groups, path+".groups")
		if len(d.Levels) != 1 {
			c.bad(path+".groups", fmt.Sprintf("groups with %d levels", len(d.Levels)), "one level (or places, or spread)")
		}
		if sum := total(d.Groups); sum != c.nodes {
			c.bad(path+".groups", fmt.Sprintf("groups of %d nodes", sum), fmt.Sprintf("groups that add up to all %d nodes", c.nodes))
		}
	case len(d.Places) != c.nodes:
		c.bad(path+".places", document.Counting(len(d.Places), "item"), fmt.Sprintf("one for each node, %d", c.nodes))
	default:
		for i, place := range d.Places {
			if n := strings.Count(place, "/") + 1; n != len(d.Levels) {
				c.bad(document.Element(path+".places", i), "", fmt.Sprintf("%d names separated by /, one for each level", len(d.Levels)))
			}
		}
	}
	if len(c.problems) > before || c.system != nil && len(c.given) > 0 || c.nodes < 1 || c.nodes > MaxNodes {
		return
	}
	if err := d.tree(c.nodes).Validate(c.nodes); err != nil {
		c.bad(path, document.Shorten(strings.ReplaceAll(err.Error(), "\n", "; "), 200), "valid failure domains")
	}
}

// level checks the failure settings of one level of domains.
func (c *checker) level(v *DomainLevel, path string) {
	switch {
	case v.Up != nil && v.Down == nil:
		c.bad(document.Member(path, "down"), "nothing", "the distribution of the time to repair")
	case v.Up == nil && v.Down != nil:
		c.bad(document.Member(path, "up"), "nothing", "the distribution of the time to failure")
	case v.Hit != nil && *v.Hit == 0:
		c.bad(document.Member(path, "hit"), "", "more than 0")
	}
	if v.Up != nil {
		c.endless()
	}
}

// sizes checks that counts of domains or nodes are in range.
func (c *checker) sizes(list []int, path string) {
	for i, n := range list {
		if n < 1 || n > MaxNodes {
			c.bad(document.Element(path, i), "", fmt.Sprintf("1 to %d", MaxNodes))
		}
	}
}

func total(list []int) int {
	sum := 0
	for _, n := range list {
		sum += min(max(n, 0), MaxNodes)
	}
	return sum
}

// budget checks the fault budget.
func (c *checker) budget() {
	const path = "$.budget"
	b := c.Budget
	if b == nil {
		return
	}
	keys := c.Document().Get("budget")
	hasTimes := b.Healed != nil || keys != nil && keys.Get("from") != nil
	onlyTimes := hasTimes && b.Of == "" && b.Settle == 0
	if c.Document().Given("budget.f") == nil && !onlyTimes {
		c.bad(path, "no key f", "the key f, the maximum number of faulty nodes, unless from and healed are the only keys")
	}
	if c.nodes > 0 && b.F >= c.nodes {
		c.bad(path+".f", "", fmt.Sprintf("less than the number of nodes, %d", c.nodes))
	}
	if b.Healed != nil && *b.Healed == 0 {
		c.bad(path+".healed", "", "more than 0s")
	}
	if b.Healed != nil && *b.Healed > 0 && b.From >= *b.Healed {
		c.bad(path+".from", "", fmt.Sprintf("a time before budget.healed, %v", time.Duration(*b.Healed)))
	}
	if c.Duration > 0 && b.From >= c.Duration {
		c.bad(path+".from", "", fmt.Sprintf("less than the scenario's duration, %v", time.Duration(c.Duration)))
	}
	c.beyond(b.Healed, path+".healed")
	for i := range c.Faults {
		if at := c.Faults[i].At; at != nil && b.Healed != nil && *b.Healed > 0 && *at >= *b.Healed {
			c.bad(document.Member(document.Element("$.faults", i), "at"), "", fmt.Sprintf("a time before budget.healed, %v", time.Duration(*b.Healed)))
		}
	}
}
