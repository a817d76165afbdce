package account

import (
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
)

// The identity providers. An account can have several devices, but only one identity from each
// other provider.
const (
	Custom = "custom" // an id that the game chose
	Device = "device" // an id that the device keeps
	Email  = "email"  // requires a password
	JWT    = "jwt"    // the subject of a token signed by the backend
)

// Known reports whether provider is a supported identity provider.
func Known(provider string) bool {
	return slices.Contains([]string{Custom, Device, Email, JWT}, provider) || IsSocial(provider)
}

// Length limits for custom ids, device ids and e-mail addresses, in bytes.
const (
	CustomIDBytesMin = 6
	CustomIDBytesMax = 128
	DeviceIDBytesMin = 10
	DeviceIDBytesMax = 128

	emailBytesMin = 10
	emailBytesMax = 255
)

// Identity is a player's login credential. It consists of a provider, such as "custom", and the
// player's id with that provider.
type Identity struct {
	Provider, ID string `sdk:"required"`
}

// User returns the user id derived from the identity. The first account that is created with this
// identity gets that id. Older releases, which had no accounts, derived user ids in the same way.
func (i Identity) User() grid.ID { return grid.UserID(i.Provider, i.ID) }

// heir returns a placeholder user id for the next account that this identity creates. A deleted
// account's username is reserved under the placeholder, so that the same player can register the
// name again. i.User() would not work, because that id may belong to a live account from which the
// identity was unlinked.
func (i Identity) heir() grid.ID { return grid.UserID("heir of "+i.Provider, i.ID) }

// folded returns the identity in its stored form, with an e-mail address in lower case.
func (i Identity) folded() Identity {
	if i.Provider == Email {
		i.ID = strings.ToLower(i.ID)
	}
	return i
}

// NewIdentity validates and returns a custom, device or e-mail identity. E-mail addresses are
// case-insensitive.
func NewIdentity(provider, id string) (i Identity, err error) {
	switch provider {
	case Custom:
		err = checkID("Custom ID", id, CustomIDBytesMin, CustomIDBytesMax)
	case Device:
		err = checkID("Device ID", id, DeviceIDBytesMin, DeviceIDBytesMax)
	case Email:
		err = checkEmail(id)
	default:
		err = errProvider
	}
	return Identity{provider, id}.folded(), err
}

var errProvider = fault.New(fault.InvalidArgument,
	"only %s, %s and %s identities can be linked or unlinked",
	Custom, Device, Email)

// checkID validates the characters and length of a custom id or device id.
func checkID(what, id string, least, most int) error {
	switch {
	case id == "":
		return fault.New(fault.InvalidArgument, "%s is required.", what)
	case hasSpace(id):
		return fault.New(fault.InvalidArgument,
			"%s invalid, no spaces or control characters allowed.", what)
	case len(id) < least || len(id) > most:
		return fault.New(fault.InvalidArgument,
			"%s invalid, must be %d-%d bytes.", what, least, most)
	}
	return nil
}

func checkEmail(address string) error {
	if hasSpace(address) {
		return fault.New(fault.InvalidArgument,
			"Invalid email address, no spaces or control characters allowed.")
	}
	// A stricter check would reject real addresses, such as ones with consecutive dots.
	at, dot := strings.Index(address, "@"), strings.LastIndex(address, ".")
	if at < 1 || dot < at+2 || dot == len(address)-1 {
		return fault.New(fault.InvalidArgument, "Invalid email address format.")
	}
	if len(address) < emailBytesMin || len(address) > emailBytesMax {
		return fault.New(fault.InvalidArgument, "Invalid email address, must be %d-%d bytes.",
			emailBytesMin, emailBytesMax)
	}
	return nil
}

func hasSpace(text string) bool { return hasControl(text) || strings.Contains(text, " ") }
