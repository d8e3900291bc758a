package deployment

import (
	"cmp"

	"lightcone/internal/draw/report"
	"lightcone/internal/draw/svg"
)

const (
	lineHeight = 25.0
	cellGap    = 2.0
)

// drawCases draws the cases against the sites of the clients, with a color for what the clients get.
func (p *Point) drawCases() []byte {
	lines := p.lines()
	sites := p.point.clientSites()
	nameWidth := 0.0
	cellWidth := 0.0
	outageWidth := textWidth("outage")
	for _, l := range lines {
		nameWidth = max(nameWidth, textWidth(l.name))
		outageWidth = max(outageWidth, textWidth(l.briefOutage()))
		for _, site := range l.Sites {
			cellWidth = max(cellWidth, textWidth(site.cell().Text)+12, textWidth(site.Site)+12)
		}
	}
	cellX := func(column int) float64 { return margin + nameWidth + 4 + float64(column)*(cellWidth+cellGap) }
	outageX := cellX(len(sites)) + 8

	var body svg.Writer
	y := margin + 14
	for i, site := range sites {
		body.Text("d-mid d-bold", cellX(i)+cellWidth/2, y, cmp.Or(site, "clients"))
	}
	if sites[0] != "" {
		body.Text("d-soft", margin, y, "clients in")
	}
	body.Text("d-bold", outageX, y, "outage")
	for _, l := range lines {
		y += lineHeight
		body.Text("", margin, y, l.name)
		body.Text("", outageX, y, l.briefOutage())
		if l.Survives == NotModeled {
			continue
		}
		for i, site := range l.Sites {
			class := site.class(p.Cases[0].Sites[i])
			body.Put(`<rect class="%s" x="%v" y="%v" width="%v" height="%v" rx="3"/>`, class, cellX(i), y-16, cellWidth, lineHeight-cellGap)
			if class == "d-fail" {
				body.Text("d-mid d-light d-bold", cellX(i)+cellWidth/2, y, site.cell().Text)
			} else {
				body.Text("d-mid", cellX(i)+cellWidth/2, y, site.cell().Text)
			}
		}
	}
	y += lineHeight + 6
	legendEnd := drawLegend(&body, y)

	var w svg.Writer
	w.Begin("cases", max(outageX+outageWidth, legendEnd)+margin, y+margin+4, "Cases", p.Headline, style)
	w.Append(&body)
	w.Put("</svg>")
	return w.Bytes()
}

// drawLegend explains the colors, and returns its right edge.
func drawLegend(w *svg.Writer, y float64) (x float64) {
	x = margin
	for _, entry := range [][2]string{{"d-same", "not slower"}, {"d-slower", "slower"}, {"d-partly", "some fail"}, {"d-fail", "all fail"}} {
		w.Put(`<rect class="%s" x="%v" y="%v" width="14" height="14" rx="3"/>`, entry[0], x, y-11)
		w.Text("d-soft", x+18, y, entry[1])
		x += 18 + textWidth(entry[1]) + 8
	}
	return x
}

// class returns the color of a cell. calm is the same site without a fault.
func (s SiteRow) class(calm SiteRow) string {
	isSlower := func(l, usual *Latency) bool { return l != nil && usual != nil && l.High > 1.2*usual.High }
	switch cell := s.cell(); {
	case cell.Text == "fail":
		return "d-fail"
	case cell.Mark != report.Plain:
		return "d-partly"
	case isSlower(s.Get, calm.Get) || isSlower(s.Put, calm.Put):
		return "d-slower"
	}
	return "d-same"
}

// briefOutage returns the outage without its confidence interval, and any lost writes.
func (row *Row) briefOutage() string {
	if row.Survives == NotModeled {
		return string(NotModeled)
	}
	text := row.meanOutageText()
	if row.LostWrites > 0 {
		text += ", loses writes"
	}
	return text
}
