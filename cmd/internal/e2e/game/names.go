package game

// currentNames has the names that some fields of older releases' replies have now.
var currentNames = map[string]string{
	"most": "max_members", "note": "group_event", "places": "memberships", "stamp": "score_time",
}

// RenameFields gives the fields of an older release's reply their current names.
func RenameFields(value any) {
	switch v := value.(type) {
	case []any:
		for _, element := range v {
			RenameFields(element)
		}
	case map[string]any:
		for former, current := range currentNames {
			if field, found := v[former]; found {
				v[current] = field
				delete(v, former)
			}
		}
		for _, field := range v {
			RenameFields(field)
		}
	}
}
