package channels

// SettingError is a mistake in one setting of a channel. The channel knows only the values, so whoever has the file finds the line by Key.
type SettingError struct {
	Key  string
	text string
}

func (e *SettingError) Error() string { return "settings: " + e.text }

// wrongSetting returns an error whose sentence begins with the key.
func wrongSetting(key, rest string) error { return &SettingError{key, key + " " + rest} }
