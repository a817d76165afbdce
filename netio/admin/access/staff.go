package access

import (
	"cmp"
	"slices"
	"time"

	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/netio/admin/route"
)

var staffRoutes = route.List(ListStaff, CreateStaff, UpdateStaff, RemoveStaff, SetPolicy)

// The routes that manage staff accounts.
var (
	ListStaff = route.New(route.Spec{Name: "staff.list", Pattern: "GET /admin/staff",
		Doc: "List staff accounts", Scope: route.StaffManage}, listStaff)
	CreateStaff = route.New(route.Spec{Name: "staff.create", Pattern: "POST /admin/staff/create",
		Doc: "Add a staff account", Scope: route.StaffManage, Changes: true}, createStaff)
	UpdateStaff = route.New(route.Spec{Name: "staff.update", Pattern: "POST /admin/staff/update",
		Doc: "Change a staff account", Scope: route.StaffManage, Changes: true}, updateStaff)
	RemoveStaff = route.New(route.Spec{Name: "staff.remove", Pattern: "POST /admin/staff/remove",
		Doc: "Remove a staff account", Scope: route.StaffManage, Changes: true}, members.remove)
	SetPolicy = route.New(route.Spec{Name: "staff.set_policy", Pattern: "POST /admin/staff/policy",
		Doc: "Require one-time codes", Scope: route.StaffManage, Changes: true}, setPolicy)
)

// StaffAccount describes a staff account.
type StaffAccount struct {
	Name        string     `json:"name"`
	Kind        string     `json:"kind"` // "staff" (with a password), "oidc" or "link"
	Role        route.Role `json:"role"`
	Disabled    bool       `json:"disabled"`
	CodeEnabled bool       `json:"code_enabled"`
	Created     time.Time  `json:"created"`
	LastLogin   time.Time  `json:"last_login,omitzero"`
	// Scopes, unless it is empty, lists which of its role's scopes the account has.
	Scopes []route.Scope `json:"scopes,omitempty"`
}

func (m *member) describe() StaffAccount {
	return StaffAccount{
		m.Name, m.Kind, m.Role, m.Disabled, m.Codes.enabled(), m.Created, m.LastLogin, m.Scopes}
}

// limit sets the account's Scopes.
func (m *member) limit(scopes []route.Scope) error {
	for _, s := range scopes {
		if !slices.Contains(m.Role.Scopes(), s) || s == route.StaffManage {
			return fault.New(fault.InvalidArgument, "a limited %s account cannot have the scope "+
				"%.32q: 'throng admin key scopes' lists the scopes and their roles", m.Role, s)
		}
	}
	m.Scopes = slices.Compact(slices.Sorted(slices.Values(scopes)))
	return nil
}

// StaffPolicy holds the rules for all staff accounts.
type StaffPolicy struct {
	// RequireCodes takes all scopes from an account with a password until it has one-time codes.
	RequireCodes bool `json:"require_codes" audit:"detail"`
}

// StaffPage is one page of staff accounts, sorted by name.
type StaffPage struct {
	StaffPolicy
	Staff  []StaffAccount `json:"staff"`
	Cursor string         `json:"cursor,omitempty"`
}

func listStaff(c *route.Call, q *route.Page) (page StaffPage, err error) {
	if page.StaffPolicy, _, err = policies.get(c, ""); err != nil {
		return page, err
	}
	var all []member
	all, page.Cursor, err = members.list(c, q)
	for _, m := range all {
		if m.Expires.IsZero() || now(c).Before(m.Expires) {
			page.Staff = append(page.Staff, m.describe())
		}
	}
	return page, err
}

// CreateStaffRequest describes a new staff account.
type CreateStaffRequest struct {
	Name     string        `json:"name" audit:"target"`
	Role     route.Role    `json:"role" audit:"detail"`
	Password string        `json:"password"`
	Scopes   []route.Scope `json:"scopes,omitempty" audit:"detail"` // see StaffAccount.Scopes
}

func createStaff(c *route.Call, q *CreateStaffRequest) (StaffAccount, error) {
	if q.Scopes != nil && len(q.Scopes) == 0 {
		return StaffAccount{}, fault.New(fault.InvalidArgument,
			"the list of scopes is empty: omit it to give all of the role's scopes")
	}
	hash, err := hashPassword(c, q.Password)
	if err = cmp.Or(q.Role.Check(), err); err != nil {
		return StaffAccount{}, err
	}
	m := member{Name: q.Name, Kind: route.ByPassword, Role: q.Role, Created: now(c), Password: hash}
	if err := m.limit(q.Scopes); err != nil {
		return StaffAccount{}, err
	}
	return m.describe(), members.create(c, q.Name, m)
}

// UpdateStaffRequest changes the fields that are set. Setting a password, resetting the one-time
// codes and disabling the account also end its sessions.
type UpdateStaffRequest struct {
	Name       string     `json:"name" audit:"target"`
	Role       route.Role `json:"role,omitempty" audit:"detail"`
	Password   string     `json:"password,omitempty"`
	Disabled   *bool      `json:"disabled,omitempty" audit:"detail"`
	ResetCodes bool       `json:"reset_codes,omitempty" audit:"detail"`
	Logout     bool       `json:"logout,omitempty" audit:"detail"` // end all sessions
	// Scopes replaces StaffAccount.Scopes. It must not be empty.
	Scopes *[]route.Scope `json:"scopes,omitempty" audit:"detail"`
	// AllScopes removes the limit, so that the account has all scopes of its role.
	AllScopes bool `json:"all_scopes,omitempty" audit:"detail"`
}

func updateStaff(c *route.Call, q *UpdateStaffRequest) (updated StaffAccount, err error) {
	if q.Scopes != nil && (len(*q.Scopes) == 0 || q.AllScopes) {
		return updated, fault.New(fault.InvalidArgument,
			"list at least one scope, or else set all_scopes (--all-scopes) to remove the limit")
	}
	var hash []byte
	if q.Password != "" {
		c.Detail("password_changed", true)
		if hash, err = hashPassword(c, q.Password); err != nil {
			return updated, err
		}
	}
	err = members.update(c, q.Name, func(m *member) error {
		if hash != nil {
			if m.Kind != route.ByPassword {
				return errNoPassword
			}
			m.Password, m.Throttle = hash, time.Time{}
		}
		if q.ResetCodes {
			m.Codes = codes{}
		}
		m.Role, m.Disabled = cmp.Or(q.Role, m.Role), *cmp.Or(q.Disabled, &m.Disabled)
		if hash != nil || q.ResetCodes || q.Logout || m.Disabled {
			m.Sessions = nil
		}
		if q.AllScopes {
			m.Scopes = nil
		}
		err := m.Role.Check()
		if err == nil && q.Scopes != nil {
			err = m.limit(*q.Scopes)
		}
		updated = m.describe()
		return err
	})
	return updated, err
}

func setPolicy(c *route.Call, q *StaffPolicy) (StaffPolicy, error) {
	return *q, policies.put(c, "", func(p *StaffPolicy, _ bool) error {
		*p = *q
		return nil
	})
}
