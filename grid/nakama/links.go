package nakama

import (
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid/account"
	"github.com/thronggrid/throng/grid/account/signin"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/fault"
)

var linkMethods = slices.Concat(
	linkMethodsOf[linkID, linkID]("Custom", account.Custom, "Custom ID is already in use."),
	linkMethodsOf[linkID, linkID]("Device", account.Device, "Device ID already in use."),
	linkMethodsOf[linkEmail, unlinkEmail]("Email", account.Email, "Email is already in use."),
)

type linkID struct {
	ID   string            `json:"id" pb:"1" text:"credential"`
	Vars map[string]string `json:"vars" pb:"2" hook:"only"`
}

type linkEmail struct {
	Email    string            `json:"email" pb:"1" text:"credential"`
	Password string            `json:"password" pb:"2" text:"credential"`
	Vars     map[string]string `json:"vars" pb:"3" hook:"only"`
}

type unlinkEmail struct {
	Email    string            `json:"email" pb:"1" text:"credential"`
	Password string            `json:"password" pb:"2" hook:"only"`
	Vars     map[string]string `json:"vars" pb:"3" hook:"only"`
}

type credential interface{ values() (id, password string) }

func (q linkID) values() (id, password string)      { return q.ID, "" }
func (q linkEmail) values() (id, password string)   { return q.Email, q.Password }
func (q unlinkEmail) values() (id, password string) { return q.Email, "" }

// linkMethodsOf returns the two API methods that link and unlink one type of login ID, such as a
// device ID. inUse is Nakama's error message for an ID that belongs to another account.
func linkMethodsOf[Link, Unlink credential](name, provider, inUse string) []Method {
	link := Handle(func(c *Call, q *Link) (Empty, error) {
		id, password := (*q).values()
		if proof, ok := signin.OIDC(c.Social, provider, id); ok {
			return Empty{}, c.signin().Link(c.Caller.User, proof, signin.Imports{})
		}
		_, err := call.Do(c.Context(), c.Calls, c.CallerWithPeer(), account.Link,
			&account.LinkRequest{Identity: account.Identity{Provider: provider, ID: id},
				Password: password})
		switch fault.CodeOf(err) {
		case fault.InvalidArgument:
			err = invalid("%s", strings.Replace(fault.Of(err).Message,
				"Custom ID invalid, must", "Invalid custom ID, must", 1))
		case fault.AlreadyExists:
			err = fault.New(fault.AlreadyExists, "%s", inUse)
		}
		return Empty{}, err
	})
	unlink := Handle(func(c *Call, q *Unlink) (Empty, error) {
		id, _ := (*q).values()
		if proof, ok := signin.OIDC(c.Social, provider, id); ok {
			return Empty{}, c.signin().Unlink(c.Caller.User, proof)
		}
		return noReply(call.Do(c.Context(), c.Calls, c.CallerWithPeer(), account.Unlink,
			&account.UnlinkRequest{Identity: account.Identity{Provider: provider, ID: id}}))
	})
	end := strings.ToLower(name)
	return []Method{
		{Name: "Link" + name, Route: "POST /v2/account/link/" + end, Body: "*", Handler: link},
		{Name: "Unlink" + name, Route: "POST /v2/account/unlink/" + end, Body: "*",
			Handler: unlink},
	}
}
