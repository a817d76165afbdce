package browser

import (
	"errors"
	"fmt"
	"os"
	"time"
)

// Page is a page in its own window.
type Page struct {
	b       *Browser
	session string
}

// Page opens a page, which may still be loading when it returns.
func (b *Browser) Page(url string) (*Page, error) {
	// Use a new window, because Chromium throttles background tabs.
	var target struct{ TargetID string }
	err := b.do("", "Target.createTarget",
		map[string]any{"url": "about:blank", "newWindow": true}, &target)
	if err != nil {
		return nil, err
	}
	var attached struct{ SessionID string }
	err = b.do("", "Target.attachToTarget",
		map[string]any{"targetId": target.TargetID, "flatten": true}, &attached)
	if err != nil {
		return nil, err
	}
	var opened struct{ ErrorText string }
	err = b.do(attached.SessionID, "Page.navigate", map[string]any{"url": url}, &opened)
	if err == nil && opened.ErrorText != "" {
		err = fmt.Errorf("open %s: %s", url, opened.ErrorText)
	}
	return &Page{b, attached.SessionID}, err
}

// until is a script that evaluates an expression on every DOM change until it is non-empty. It
// ignores exceptions, because elements may be missing while the page loads.
const until = `new Promise((resolve) => {
	const look = () => {
		let text;
		try { text = %s; } catch {}
		if (text) end(text);
	};
	const seen = new MutationObserver(look);
	const late = setTimeout(() => end(''), %d);
	const end = (text) => { seen.disconnect(); clearTimeout(late); resolve(text); };
	seen.observe(document,
		{ subtree: true, childList: true, characterData: true, attributes: true });
	look();
})`

// ErrLate is returned when Until times out.
var ErrLate = errors.New("timed out")

// Until waits for a JavaScript expression to be a non-empty string, and returns it.
func (p *Page) Until(expression string, within time.Duration) (text string, err error) {
	text, err = p.Eval(fmt.Sprintf(until, expression, within.Milliseconds()))
	if err == nil && text == "" {
		err = ErrLate
	}
	return text, err
}

// Eval returns the string value of a JavaScript expression, awaiting it if it is a promise.
func (p *Page) Eval(expression string) (text string, err error) {
	var said struct {
		Result struct{ Value string }
		Thrown *struct{ Exception struct{ Description string } } `json:"exceptionDetails"`
	}
	err = p.b.do(p.session, "Runtime.evaluate", map[string]any{
		"expression": expression, "awaitPromise": true, "returnByValue": true}, &said)
	if err == nil && said.Thrown != nil {
		err = fmt.Errorf("page exception: %s", said.Thrown.Exception.Description)
	}
	return said.Result.Value, err
}

// Screenshot saves the page as a PNG file.
func (p *Page) Screenshot(file string) error {
	var picture struct{ Data []byte }
	err := p.b.do(p.session, "Page.captureScreenshot",
		map[string]any{"captureBeyondViewport": true}, &picture)
	if err != nil {
		return err
	}
	return os.WriteFile(file, picture.Data, 0o600)
}

// Freeze hides the page, and suspends it while the function runs. The page then runs on as a
// background tab.
func (p *Page) Freeze(during func()) error {
	set := func(state string) error {
		return p.b.do(p.session, "Page.setWebLifecycleState", map[string]any{"state": state}, nil)
	}
	if err := set("frozen"); err != nil {
		return err
	}
	during()
	return set("active")
}
