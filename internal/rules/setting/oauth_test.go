package setting

import "testing"

func TestValidateTokenURL(t *testing.T) {
	t.Parallel()
	for address, valid := range map[string]bool{
		"https://id.example.com/token?realm=a": true, "http://127.0.0.1:8080/token": true, "http://[::1]/token": true, "http://LocalHost/token": true,
		"http://id.example.com/token": false, "http://localhost.example.com/token": false, "ftp://localhost/token": false, "https:///token": false,
		"https://a:b@id.example.com": false, "https://id.example.com/#token": false, "https://id.example.com/{tenant}": false,
		"https://id.example.com:70000": false, "https://%": false, "": false,
	} {
		if err := ValidateTokenURL(address); (err == nil) != valid {
			t.Errorf("%q: %v", address, err)
		}
	}
}
