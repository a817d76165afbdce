package browser

import (
	"encoding/json"
	"fmt"
)

// Resize sets the page's size in CSS pixels, and the number of screen pixels for each. It also
// hides the scroll bars, and selects the dark colour scheme.
func (p *Page) Resize(width, height int, density float64) error {
	err := p.b.do(p.session, "Emulation.setDeviceMetricsOverride", map[string]any{
		"width": width, "height": height, "deviceScaleFactor": density, "mobile": false}, nil)
	if err != nil {
		return err
	}
	err = p.b.do(p.session, "Emulation.setScrollbarsHidden", map[string]any{"hidden": true}, nil)
	if err != nil {
		return err
	}
	dark := map[string]string{"name": "prefers-color-scheme", "value": "dark"}
	return p.b.do(p.session, "Emulation.setEmulatedMedia",
		map[string]any{"features": []any{dark}}, nil)
}

// band is a script that returns the page's area between two elements.
const band = `{
	const top = document.querySelector(%q).getBoundingClientRect().top;
	const bottom = document.querySelector(%q).getBoundingClientRect().bottom;
	const margin = 10;
	JSON.stringify({x: 0, y: Math.round(scrollY + top - margin), scale: 1,
		width: innerWidth, height: Math.round(bottom - top + 2 * margin)});
}`

// Capture returns a PNG of the page's full width, from the element that the selector top matches
// down to the element that bottom matches.
func (p *Page) Capture(top, bottom string) ([]byte, error) {
	clip, err := p.Eval(fmt.Sprintf(band, top, bottom))
	if err != nil {
		return nil, err
	}
	var picture struct{ Data []byte }
	err = p.b.do(p.session, "Page.captureScreenshot",
		map[string]any{"clip": json.RawMessage(clip)}, &picture)
	return picture.Data, err
}
