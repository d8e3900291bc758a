package deployment

import (
	"math"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"lightcone/internal/draw/svg"
	"lightcone/internal/setup/layout"
	"lightcone/sim"
)

// style is shared by both pictures. Their classes have a prefix, since a report holds several pictures.
const style svg.Markup = `.lightcone text{font:13px system-ui,-apple-system,"Segoe UI",Helvetica,Arial,sans-serif;fill:#1b1f24}` +
	`.lightcone .d-mid{text-anchor:middle}.lightcone .d-bold{font-weight:600}.lightcone .d-soft{fill:#57606a;font-size:12px}` +
	`.lightcone .d-light{fill:#fff}.d-site{fill:#f6f8fa;stroke:#8c959f}.d-zone{fill:none;stroke:#8c959f;stroke-dasharray:3 2}` +
	`.d-link{stroke:#8c959f;stroke-width:1.5}.d-tag{fill:#fff}.d-server{fill:#fff;stroke:#0550ae;stroke-width:1.5}` +
	`.d-leader{fill:#0550ae}.d-other{fill:#fff;stroke:#57606a;stroke-width:1.5;stroke-dasharray:4 2}` +
	`.d-same{fill:#d3f0db}.d-slower{fill:#fff1c2}.d-fail{fill:#b62336}.d-partly{fill:#ffd0cc}`

// Sizes in pixels.
const (
	letterWidth  = 7.2
	serverWidth  = 54.0
	serverHeight = 48.0
	siteHeading  = 24.0
	zoneHeading  = 14.0
	sitePadding  = 8.0
	margin       = 6.0
)

// serversInRow is the most that a site shows next to each other.
const serversInRow = 4

// A box is a site in the picture. x and y are its center.
type box struct {
	site          string
	servers       []int
	hasClients    bool
	hasZones      bool
	serverWidth   float64
	x, y          float64
	width, height float64
}

func textWidth(text string) float64 { return letterWidth * float64(utf8.RuneCountInString(text)) }

// boxes returns the sites, placed on an ellipse around the origin.
func (p *point) boxes() []box {
	sites := slices.Concat(p.sites(), p.layout.ClientSites())
	if len(sites) == 0 {
		sites = []string{""}
	}
	var boxes []box
	var widest, highest float64
	for i, site := range sites {
		if slices.Index(sites, site) < i {
			continue
		}
		b := p.boxOf(site)
		boxes = append(boxes, b)
		widest = max(widest, b.width)
		highest = max(highest, b.height)
	}
	n := float64(len(boxes))
	if n == 1 {
		return boxes
	}
	const roomForTag = 70.0
	spread := 1 / (2 * math.Sin(math.Pi/n)) // the radius at which neighbors are one unit apart
	for i := range boxes {
		angle := 2*math.Pi*float64(i)/n - math.Pi/2 - math.Pi/n // the first two sites are at the top
		boxes[i].x = spread * (widest + roomForTag + 20) * math.Cos(angle)
		boxes[i].y = spread * (highest + roomForTag) * math.Sin(angle)
	}
	return boxes
}

func (p *point) boxOf(site string) box {
	b := box{site: site, serverWidth: serverWidth, hasClients: slices.Contains(p.clientSites(), site)}
	for node, server := range p.layout.Servers {
		if server.Site == site {
			b.servers = append(b.servers, node)
			b.serverWidth = max(b.serverWidth, textWidth(p.dutyOf(node)), textWidth("zone "+p.namedZone(node)))
			b.hasZones = b.hasZones || p.namedZone(node) != ""
		}
	}
	rows := (len(b.servers) + serversInRow - 1) / serversInRow
	b.width = max(float64(min(len(b.servers), serversInRow))*b.serverWidth, textWidth(b.heading())) + 2*sitePadding
	b.height = siteHeading + float64(rows)*b.rowHeight() + sitePadding
	return b
}

func (b box) rowHeight() float64 {
	if b.hasZones {
		return serverHeight + zoneHeading
	}
	return serverHeight
}

func (b box) heading() string {
	switch {
	case b.site == "":
		return "servers"
	case b.hasClients:
		return b.site + ", with clients"
	}
	return b.site
}

// namedZone returns the name of a server's smallest zone within its site, or "" if that has only a number.
func (p *point) namedZone(node int) string {
	server := p.layout.Servers[node]
	if len(server.Domains) == 0 {
		return ""
	}
	zone := server.Domains[len(server.Domains)-1]
	if zone == server.Site || layout.IsNumbered(zone) {
		return ""
	}
	return strings.TrimPrefix(zone, server.Site+".")
}

// drawLayout draws the sites with their servers, the leader and the round trips.
func (p *Point) drawLayout() []byte {
	boxes := p.point.boxes()
	var left, top, right, bottom float64
	for _, b := range boxes {
		left = min(left, b.x-b.width/2)
		right = max(right, b.x+b.width/2)
		top = min(top, b.y-b.height/2)
		bottom = max(bottom, b.y+b.height/2)
	}
	for i := range boxes {
		boxes[i].x += margin - left
		boxes[i].y += margin - top
	}

	var w svg.Writer
	w.Begin("layout", right-left+2*margin, bottom-top+2*margin, "Layout", strings.Join(p.Setup, ". "), style)
	p.point.drawLinks(&w, boxes)
	for _, b := range boxes {
		p.point.drawSite(&w, b)
	}
	w.Put("</svg>")
	return w.Bytes()
}

// maxLinked is the number of sites up to which every pair has a line. Beyond it, only the leader's site has lines.
const maxLinked = 5

func (p *point) drawLinks(w *svg.Writer, boxes []box) {
	if p.calm.Network.Matrix == "" {
		return
	}
	hub := p.layout.Servers[max(p.firstLeader, 0)].Site
	var tags svg.Writer
	for i, a := range boxes {
		for j := i + 1; j < len(boxes); j++ {
			b := boxes[j]
			if len(boxes) > maxLinked && a.site != hub && b.site != hub {
				continue
			}
			w.Put(`<line class="d-link" x1="%v" y1="%v" x2="%v" y2="%v"/>`, a.x, a.y, b.x, b.y)
			along := 0.5
			if isDiagonal := len(boxes) == 4 && j == i+2; isDiagonal { // two of them cross in the middle
				along = 0.38
			}
			roundTrip, _ := p.calm.Matrix().RTT(a.site, b.site) // validation has checked the sites
			tag := milliseconds(float64(roundTrip)/float64(time.Millisecond)) + " ms"
			x := a.x + along*(b.x-a.x)
			y := a.y + along*(b.y-a.y)
			tags.Put(`<rect class="d-tag" x="%v" y="%v" width="%v" height="18"/>`, x-textWidth(tag)/2-2, y-9, textWidth(tag)+4)
			tags.Text("d-mid", x, y+4.5, tag)
		}
	}
	w.Append(&tags)
}

func (p *point) drawSite(w *svg.Writer, b box) {
	top := b.y - b.height/2
	w.Put(`<rect class="d-site" x="%v" y="%v" width="%v" height="%v" rx="8"/>`, b.x-b.width/2, top, b.width, b.height)
	w.Text("d-mid d-bold", b.x, top+17, b.heading())
	y := top + siteHeading
	for row := range slices.Chunk(b.servers, serversInRow) {
		x := b.x - float64(len(row)-1)*b.serverWidth/2
		for _, node := range row {
			p.drawServer(w, node, x, y+b.rowHeight()-serverHeight)
			if zone := p.namedZone(node); zone != "" {
				w.Text("d-mid d-soft", x, y+10, "zone "+zone)
			}
			x += b.serverWidth
		}
		y += b.rowHeight()
	}
}

// drawServer draws a server, with its role below it. top is the upper edge.
func (p *point) drawServer(w *svg.Writer, node int, x, top float64) {
	circle, label := "d-server", "d-mid"
	role := p.dutyOf(node)
	switch {
	case sim.NodeID(node) == p.firstLeader:
		circle = "d-leader"
		label = "d-mid d-light d-bold"
		role = p.calm.Declaration().LeadingRole()
	case role != "":
		circle = "d-other"
	}
	const radius = 15.0
	w.Put(`<circle class="%s" cx="%v" cy="%v" r="%v"/>`, circle, x, top+radius+2, radius)
	w.Text(label, x, top+radius+6.5, sim.NodeID(node).String())
	if role != "" {
		w.Text("d-mid d-soft", x, top+2*radius+15, role)
	}
}
