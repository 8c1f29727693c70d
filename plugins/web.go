package plugins

// reserved lists the plugins that keys in a check's file compile to. Nobody calls them by name, so Names leaves them out and they
// have no link.
func reserved() []plugin {
	return nil
}
