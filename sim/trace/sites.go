package trace

import (
	"slices"
	"sort"
	"unicode/utf8"

	"lightcone/internal/text/prose"
	"lightcone/internal/text/spell"
	"lightcone/sim"
)

// siteStyle is added when a diagram groups its lanes by site.
const siteStyle = `.site{font-size:13px;font-weight:700}.sitebar{stroke:var(--muted);stroke-width:2;stroke-linecap:round}` +
	`.siteedge{stroke:var(--lane);stroke-width:1;stroke-dasharray:2 4}`

// longestSite is the number of characters of a site's name that a diagram shows.
const longestSite = 20

// siteOf returns a node's site, or "" if the lanes are not grouped.
func (l *layout) siteOf(id sim.NodeID) string {
	if len(l.o.Sites) == 0 {
		return ""
	}
	return l.o.Sites[id]
}

// shareLanes sets l.sharing, and returns the node on whose lane each node is drawn. The clients of a site share a lane.
func (l *layout) shareLanes() (owners []int) {
	isClient := l.sel.trace.Header.clients()
	l.sharing = make([]bool, len(isClient))
	firstClient := map[string]int{}
	for id := range isClient {
		owners = append(owners, id)
		if !isClient[id] || !l.calm || l.o.ClientLanes {
			continue
		}
		site := l.siteOf(sim.NodeID(id))
		first, ok := firstClient[site]
		if !ok {
			firstClient[site] = id
			continue
		}
		owners[id] = first
		l.sharing[id] = true
		l.sharing[first] = true
	}
	return owners
}

// groupLanes puts the lanes of each site together. The sites keep the order of their first nodes.
func (l *layout) groupLanes() {
	rank := func(row int) int { return slices.Index(l.o.Sites, l.siteOf(l.lanes[row])) }
	sort.SliceStable(l.lanes, func(a, b int) bool { return rank(a) < rank(b) })
}

// nameInSite returns the name of a lane that stands next to the name of its site, which it need not repeat.
func (l *layout) nameInSite(id sim.NodeID) string {
	h := &l.sel.trace.Header
	if l.sharing[id] {
		return l.sharedName(id)
	}
	if word := h.clientWord(id); word != "" {
		return l.names.of(id) + " " + word
	}
	return l.names.of(id)
}

// sharedName returns the name of a lane that several clients share, such as "8 clients".
func (l *layout) sharedName(id sim.NodeID) string {
	var n uint64
	for other, shares := range l.sharing {
		n += one(shares && l.siteOf(sim.NodeID(other)) == l.siteOf(id))
	}
	return prose.Count(n, l.sel.trace.Header.clientWord(id))
}

// marginName returns the name that is written at the start of a lane.
func (p *drawing) marginName(id sim.NodeID) string {
	if p.siteOf(id) == "" {
		return p.laneName(id)
	}
	return p.nameInSite(id)
}

func (p *drawing) siteName(row int) string {
	return spell.Shorten(brief(p.siteOf(p.lanes[row])), longestSite, ellipsis)
}

// siteMargin returns the width of the column that has the names of the sites.
func (p *drawing) siteMargin() float64 {
	longest := 0
	for row := range p.lanes {
		longest = max(longest, utf8.RuneCountInString(p.siteName(row)))
	}
	if longest == 0 {
		return 0
	}
	return 20 + mul(8.4, float64(longest))
}

// drawSites writes the name of each site next to a bar that spans its lanes, and draws a line between two sites.
func (p *drawing) drawSites() {
	x := p.siteMargin() + 4
	for first := 0; first < len(p.lanes); {
		site := p.siteOf(p.lanes[first])
		last := first
		for last+1 < len(p.lanes) && p.siteOf(p.lanes[last+1]) == site {
			last++
		}
		top := p.laneY(first)
		if site != "" {
			p.text("name site end", point{x - 8, top + 4}, p.siteName(first))
			p.path("sitebar", point{x, top - 9}, point{x, p.laneY(last) + 9})
		}
		if first > 0 {
			p.path("siteedge", point{16, top - p.gap/2}, point{p.x(1), top - p.gap/2})
		}
		first = last + 1
	}
}
