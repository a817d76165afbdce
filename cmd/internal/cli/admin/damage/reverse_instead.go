package damage

import (
	"regexp"
	"strconv"
	"strings"

	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/netio/admin/route"
)

// correction is one value of --instead. It has an amount, a currency or both.
type correction struct {
	key       string // names the changes as they were made
	currency  string
	amount    int64
	hasAmount bool
}

// The forms with a currency. Their groups are the key, the currency and the optional amount. An
// unquoted currency must not start like a number, or a mistyped amount would create a currency.
const (
	quotedCurrencyForm = `(?s)^(.+?)='((?:[^']|'')+)'(?::([^:']+))?$`
	plainCurrencyForm  = `(?s)^(.+)=([^-+.'\d\s:=][^:=]*)(?::([^:=]+))?$`
)

// parseInstead returns the amounts and the currencies of a request.
func parseInstead(
	texts []string,
) (amounts map[string]route.Int64, currencies map[string]string, _ error) {
	amounts = map[string]route.Int64{}
	currencies = map[string]string{}
	for _, text := range texts {
		c, ok := parseCorrection(text)
		if !ok {
			return nil, nil, exit.Usagef("--instead %q: want a form such as coins=10, "+
				"coins:3000=300, gems=coins or gems:1000=coins:100; see --help", text)
		}
		conflicts := false
		if c.hasAmount {
			conflicts = setLast(amounts, c.key, route.Int64(c.amount))
		}
		if c.currency != "" {
			conflicts = setLast(currencies, c.key, c.currency) || conflicts
		}
		if conflicts {
			return nil, nil, exit.Usagef("--instead names %q twice: to tell changes apart, "+
				"write CURRENCY:WRONG=RIGHT", c.key)
		}
	}
	return amounts, currencies, nil
}

// setLast sets a key, and reports whether it had another value.
func setLast[V comparable](values map[string]V, key string, value V) bool {
	earlier, repeated := values[key]
	values[key] = value
	return repeated && earlier != value
}

// parseCorrection reads a value from its end, because the key may contain any character.
func parseCorrection(text string) (c correction, ok bool) {
	equals := strings.LastIndexByte(text, '=')
	if equals <= 0 {
		return c, false
	}
	amount, err := strconv.ParseInt(text[equals+1:], 10, 64)
	if err == nil {
		return correction{key: text[:equals], amount: amount, hasAmount: true}, true
	}

	parts := regexp.MustCompile(quotedCurrencyForm).FindStringSubmatch(text)
	if parts != nil {
		parts[2] = strings.ReplaceAll(parts[2], "''", "'")
	} else {
		parts = regexp.MustCompile(plainCurrencyForm).FindStringSubmatch(text)
	}
	if parts == nil {
		return c, false
	}
	c = correction{key: parts[1], currency: parts[2], hasAmount: parts[3] != ""}
	if !c.hasAmount {
		return c, true
	}
	c.amount, err = strconv.ParseInt(parts[3], 10, 64)
	return c, err == nil
}
