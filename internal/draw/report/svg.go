package report

import (
	"bytes"
	"encoding/xml"
	"errors"
	"fmt"
	"html"
	"io"
	"regexp"
	"strconv"
	"strings"
	"unicode"
)

// drawn is the set of SVG elements that an inlined figure may contain. They draw or describe, and run nothing. Other
// elements are dropped with their content.
var drawn = set(`svg g defs title desc style path rect circle ellipse line polyline polygon text tspan textPath
	linearGradient radialGradient stop clipPath mask pattern marker symbol use image`)

func set(words string) map[string]bool {
	m := map[string]bool{}
	for _, w := range strings.Fields(words) {
		m[w] = true
	}
	return m
}

// inlineSVG is an SVG that has been prepared for inlining next to others.
type inlineSVG struct {
	inner         string  // the content of the root element, without its title and description
	class         string  // the class attribute of the root element
	viewBox       string  // the viewBox attribute of the root element
	width, height float64 // natural size, in pixels
	desc          string  // its description, or else the text that it contains
}

// inline parses and sanitizes an SVG. It adds prefix to every id and every reference to one, so that figures in one
// page do not collide, and limits style rules to the element whose id is scope. It drops anything that would run code
// or load a resource.
func inline(svg []byte, prefix, scope string) (*inlineSVG, error) {
	p := &inliner{prefix: prefix, scope: scope, d: xml.NewDecoder(bytes.NewReader(svg))}
	root, err := p.root()
	if err != nil {
		return nil, fmt.Errorf("report: the figure is no SVG: %w", err)
	}
	p.ids, err = identifiers(svg)
	if err != nil {
		return nil, fmt.Errorf("report: the figure is no SVG: %w", err)
	}
	pic := &inlineSVG{}
	pic.size(root)
	if err := p.children(root.Name, 0); err != nil {
		return nil, fmt.Errorf("report: the figure is no SVG: %w", err)
	}
	pic.inner, pic.desc = p.out.String(), p.desc
	if pic.desc == "" {
		pic.desc = strings.Join(p.words, "; ")
	}
	return pic, nil
}

// size reads the root's attributes.
func (pic *inlineSVG) size(root xml.StartElement) {
	for _, a := range root.Attr {
		switch a.Name.Local {
		case "width":
			pic.width = length(a.Value)
		case "height":
			pic.height = length(a.Value)
		case "viewBox":
			pic.viewBox = a.Value
		case "class":
			pic.class = a.Value
		}
	}
	box := strings.Fields(strings.ReplaceAll(pic.viewBox, ",", " "))
	if len(box) == 4 && (pic.width == 0 || pic.height == 0) {
		pic.width, pic.height = length(box[2]), length(box[3])
	}
	if pic.viewBox == "" && pic.width > 0 && pic.height > 0 {
		pic.viewBox = fmt.Sprintf("0 0 %g %g", pic.width, pic.height)
	}
}

// unitPixels maps each unit of length to pixels (CSS Values 4, section 6.2).
var unitPixels = map[string]float64{"": 1, "px": 1, "pt": 96.0 / 72, "pc": 16, "in": 96, "cm": 96 / 2.54, "mm": 96 / 25.4}

// length converts a length to pixels. It returns 0 if the length cannot be parsed.
func length(s string) float64 {
	s = strings.TrimSpace(s)
	number := strings.TrimRight(s, "abcdefghijklmnopqrstuvwxyz%")
	x, err := strconv.ParseFloat(number, 64)
	if err != nil || !(x > 0 && x < 1e6) {
		return 0
	}
	return x * unitPixels[s[len(number):]]
}

// inliner copies an SVG while sanitizing it.
type inliner struct {
	prefix, scope string
	d             *xml.Decoder
	ids           map[string]bool
	out           strings.Builder
	desc          string
	words         []string // the text in the figure, excluding numbers
}

// root skips to the root element.
func (p *inliner) root() (xml.StartElement, error) {
	for {
		token, err := p.d.RawToken()
		if err != nil {
			return xml.StartElement{}, err
		}
		if start, ok := token.(xml.StartElement); ok {
			if start.Name.Local != "svg" {
				return start, fmt.Errorf("its root is %s, want svg", start.Name.Local)
			}
			return start.Copy(), nil
		}
	}
}

// identifiers returns the ids of the elements.
func identifiers(svg []byte) (map[string]bool, error) {
	ids := map[string]bool{}
	d := xml.NewDecoder(bytes.NewReader(svg))
	for {
		token, err := d.RawToken()
		if errors.Is(err, io.EOF) {
			return ids, nil
		}
		if err != nil {
			return nil, err
		}
		if start, ok := token.(xml.StartElement); ok {
			for _, a := range start.Attr {
				if a.Name.Local == "id" && a.Name.Space == "" {
					ids[a.Value] = true
				}
			}
		}
	}
}

// deepest is the maximum nesting depth of elements.
const deepest = 100

// children copies the content of an element, up to its end tag.
func (p *inliner) children(parent xml.Name, depth int) error {
	if depth > deepest {
		return fmt.Errorf("elements nest deeper than %d", deepest)
	}
	for {
		token, err := p.d.RawToken()
		if err != nil {
			if errors.Is(err, io.EOF) {
				err = fmt.Errorf("%s is not closed", parent.Local)
			}
			return err
		}
		switch t := token.(type) {
		case xml.EndElement:
			if t.Name != parent {
				return fmt.Errorf("%s is closed by %s", parent.Local, t.Name.Local)
			}
			return nil
		case xml.CharData:
			p.text(parent, string(t))
		case xml.StartElement:
			if err := p.element(t.Copy(), depth); err != nil {
				return err
			}
		}
	}
}

func (p *inliner) text(parent xml.Name, text string) {
	switch word := strings.TrimSpace(text); parent.Local {
	case "style":
		text = p.rules(text)
	case "text", "tspan":
		if strings.ContainsFunc(word, unicode.IsLetter) {
			p.words = append(p.words, word)
		}
	}
	p.out.WriteString(html.EscapeString(text))
}

func (p *inliner) element(start xml.StartElement, depth int) error {
	name := start.Name.Local
	described := depth == 0 && (name == "title" || name == "desc")
	if start.Name.Space != "" || !drawn[name] || described || name == "image" && !embedded(start) {
		return p.skip(start, name == "desc" && described, depth)
	}
	p.out.WriteString("<" + name)
	for _, a := range start.Attr {
		p.attribute(a)
	}
	p.out.WriteByte('>')
	if name == "style" {
		p.out.WriteString(html.EscapeString("#" + p.scope + "{"))
	}
	if err := p.children(start.Name, depth+1); err != nil {
		return err
	}
	if name == "style" {
		p.out.WriteByte('}')
	}
	p.out.WriteString("</" + name + ">")
	return nil
}

// skip drops an element. If keep is set, its text is saved as the description.
func (p *inliner) skip(start xml.StartElement, keep bool, depth int) error {
	aside := &inliner{d: p.d}
	if err := aside.children(start.Name, depth+1); err != nil {
		return err
	}
	if keep {
		p.desc = strings.TrimSpace(html.UnescapeString(aside.out.String()))
	}
	return nil
}

// embedded reports whether an image element carries its data inline.
func embedded(start xml.StartElement) bool {
	for _, a := range start.Attr {
		if a.Name.Local == "href" && !strings.HasPrefix(a.Value, "data:image/png;") && !strings.HasPrefix(a.Value, "data:image/jpeg;") {
			return false
		}
	}
	return true
}

var (
	urls     = regexp.MustCompile(`(?i)url\(\s*['"]?([^'")]*)['"]?\s*\)`)
	fetching = regexp.MustCompile(`(?i)@import[^;]*;?|@font-face|expression\s*\(|\\`)
	idTokens = set("aria-labelledby aria-describedby")
)

// attribute writes an attribute, unless it would run code or load a resource.
func (p *inliner) attribute(a xml.Attr) {
	name, value := a.Name.Local, a.Value
	switch {
	case a.Name.Space == "xlink" && name == "href":
		name = "xlink:href"
	case a.Name.Space != "" || name == "xmlns" || strings.HasPrefix(strings.ToLower(name), "on"):
		return
	}
	switch {
	case name == "href" || name == "xlink:href":
		if target, ok := strings.CutPrefix(value, "#"); ok {
			value = "#" + p.prefix + target
		} else if !strings.HasPrefix(value, "data:image/") {
			return
		}
	case name == "id":
		value = p.prefix + value
	case idTokens[name]:
		words := strings.Fields(value)
		for i := range words {
			words[i] = p.prefix + words[i]
		}
		value = strings.Join(words, " ")
	default:
		value = p.references(value)
	}
	p.out.WriteString(" " + name + `="` + html.EscapeString(value) + `"`)
}

// references renames each url(#id) and drops every other URL.
func (p *inliner) references(s string) string {
	if !strings.ContainsAny(s, `(@\`) { // the common case: nothing below can match
		return s
	}
	s = fetching.ReplaceAllString(s, "")
	return urls.ReplaceAllStringFunc(s, func(u string) string {
		target, ok := strings.CutPrefix(urls.FindStringSubmatch(u)[1], "#")
		if !ok {
			return "none"
		}
		return "url(#" + p.prefix + target + ")"
	})
}

var selector = regexp.MustCompile(`#[A-Za-z_][\w-]*`)

var (
	comments = regexp.MustCompile(`(?s)/\*.*?(\*/|$)`)
	quoted   = regexp.MustCompile(`"[^"\n]*"|'[^'\n]*'`)
)

// balanced reports whether a style sheet's braces are balanced, so that it cannot close the rule that it is nested in.
func balanced(s string) bool {
	depth := 0
	for _, r := range quoted.ReplaceAllString(s, "") {
		switch r {
		case '{':
			depth++
		case '}':
			depth--
		case '"', '\'':
			return false
		}
		if depth < 0 {
			return false
		}
	}
	return depth == 0
}

// rules renames the ids that a style sheet selects.
func (p *inliner) rules(s string) string {
	s = comments.ReplaceAllString(s, "")
	if !balanced(s) {
		return ""
	}
	s = selector.ReplaceAllStringFunc(s, func(id string) string {
		if p.ids[id[1:]] {
			return "#" + p.prefix + id[1:]
		}
		return id
	})
	return urls.ReplaceAllStringFunc(fetching.ReplaceAllString(s, ""), func(u string) string {
		if strings.HasPrefix(urls.FindStringSubmatch(u)[1], "#"+p.prefix) {
			return u
		}
		return "none"
	})
}
