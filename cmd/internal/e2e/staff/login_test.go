package staff

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pquerna/otp/totp"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/cmd/internal/e2e/admintest"
	"github.com/thronggrid/throng/grid/core/audit"
	"github.com/thronggrid/throng/netio/admin/access"
	"github.com/thronggrid/throng/netio/admin/route"
)

func login(t *testing.T, status int, c program.Caller, name, code string) access.LoginReply {
	t.Helper()
	return admintest.Expect(t, status, c, access.Login,
		&access.LoginRequest{Name: name, Password: admintest.Password, Code: code})
}

func sessionCookie(c program.Caller) string {
	all := c.Jar.Cookies(&url.URL{Scheme: "http", Host: c.Addr, Path: "/admin"})
	return all[slices.IndexFunc(all, func(c *http.Cookie) bool { return c.Name == "throng_session" })].String()
}

func TestSessionsEnd(t *testing.T) {
	n := admintest.Start(t)
	if page := admintest.Must(t, n.Token, access.ListStaff, &route.Page{}); len(page.Staff) > 0 {
		t.Fatalf("a new node has accounts: %v", page.Staff)
	}
	for i, q := range []access.UpdateStaffRequest{
		{Logout: true}, {Disabled: new(true)}, {ResetCodes: true}, {Password: "another long password"},
	} {
		q.Name = fmt.Sprint("ann", i)
		ann := n.Staff(t, q.Name, route.Viewer)
		admintest.Must(t, n.Token, access.UpdateStaff, &q)
		admintest.Expect(t, 401, ann, access.GetMe, none)
		login(t, []int{200, 401}[i%2], ann, q.Name, "")
	}
	bob, second := n.Staff(t, "bob", route.Viewer), n.Browser()
	a := second.Do(t, "POST", "/admin/login", `{"name": "Bob", "password": "`+admintest.Password+`"}`,
		"Origin: https://"+second.Addr)
	if cookie := a.Header.Get("Set-Cookie"); !strings.Contains(cookie, "HttpOnly; Secure; SameSite=Strict") {
		t.Errorf("the cookie is %q", cookie)
	}
	login(t, 200, second, "bob", "")
	change := access.SetPasswordRequest{Password: "wrong", NewPassword: "another long password"}
	admintest.Expect(t, 400, bob, access.SetPassword, &change)
	change.Password = admintest.Password
	admintest.Must(t, bob, access.SetPassword, &change)
	admintest.Must(t, bob, access.GetMe, none)
	admintest.Expect(t, 401, second, access.GetMe, none)
}

func TestInvalidAccounts(t *testing.T) {
	n := admintest.Start(t)
	n.Staff(t, "ann", route.Viewer)
	for q, status := range map[*access.CreateStaffRequest]int{
		{Name: "ann", Role: route.Admin, Password: admintest.Password}: 409,
		{Name: "<b>", Role: route.Admin, Password: admintest.Password}: 400,
		{Name: "bob", Role: "root", Password: admintest.Password}:      400,
		{Name: "bob", Role: route.Admin, Password: "short"}:            400,
	} {
		admintest.Expect(t, status, n.Token, access.CreateStaff, q)
	}
	admintest.Expect(t, 404, n.Token, access.RemoveStaff, &access.NameRequest{Name: "an"})
}

// Known and unknown names are throttled alike, and a throttled account refuses even the right password.
func TestLoginsAreThrottled(t *testing.T) {
	n := admintest.Start(t)
	n.Staff(t, "ann", route.Viewer)
	for _, name := range []string{"ann", "nobody"} {
		for range access.AttemptsMax {
			admintest.Expect(t, 401, n.Browser(), access.Login, &access.LoginRequest{Name: name, Password: "wrong"})
		}
		login(t, 429, n.Browser(), name, "")
	}
	n.Audited(t, audit.Refused, "login.password ann too many")
	failLogins(t, n.Browser(), "name#") // an address that tries many names is throttled too
}

func TestOneTimeCodes(t *testing.T) {
	n := admintest.Start(t)
	ann := n.Staff(t, "ann", route.Admin)
	admintest.Must(t, ann, access.SetPolicy, &access.StaffPolicy{RequireCodes: true})
	admintest.Expect(t, 403, ann, access.SetPolicy, &access.StaffPolicy{})
	if me := admintest.Must(t, ann, access.GetMe, none); !me.MustEnroll {
		t.Errorf("got %+v", me)
	}
	proof := &access.Proof{Password: admintest.Password}
	setup := admintest.Must(t, ann, access.StartCodes, proof)
	start := time.Now()
	first, _ := totp.GenerateCode(setup.Secret, start)
	next, _ := totp.GenerateCode(setup.Secret, start.Add(30*time.Second))
	admintest.Expect(t, 400, ann, access.ConfirmCodes, &access.ConfirmCodesRequest{Code: "1"})
	recovery := admintest.Must(t, ann, access.ConfirmCodes, &access.ConfirmCodesRequest{Code: first})
	admintest.Must(t, ann, access.ListStaff, &route.Page{})

	fresh := n.Browser()
	if !login(t, 200, fresh, "ann", "").CodeRequired {
		t.Error("no code is required")
	}
	admintest.Expect(t, 401, fresh, access.GetMe, none)
	login(t, 401, fresh, "ann", first)
	for _, code := range []string{next, recovery.Codes[0]} {
		login(t, 200, fresh, "ann", code)
		login(t, 401, fresh, "ann", code)
	}
	admintest.Expect(t, 400, ann, access.StartCodes, proof) // replacing the secret needs a code
	login(t, 401, fresh, "ann", "1")
	login(t, 429, n.Browser(), "ann", recovery.Codes[1]) // wrong codes count as failed logins
}

func TestLoginLinkWorksOnce(t *testing.T) {
	n := admintest.Start(t)
	link := admintest.Must(t, n.Token, access.CreateLink, &access.CreateLinkRequest{Role: route.Support})
	q := &access.UseLinkRequest{Link: strings.TrimPrefix(link.URL, "http://"+n.Token.Addr+"/console/login#link=")}
	browser := n.Browser()
	admintest.Expect(t, 401, browser, access.UseLink, &access.UseLinkRequest{Link: q.Link + "x"})
	admintest.Must(t, browser, access.UseLink, q)
	admintest.Expect(t, 401, n.Browser(), access.UseLink, q)
	if me := admintest.Must(t, browser, access.GetMe, none); me.Role != route.Support {
		t.Errorf("got %+v", me)
	}
}
