package jaas

import (
	"strings"

	"github.com/clusterlink-go/clusterlink/internal/lib/text"
)

// Login modules, by the last part of their names.
const (
	PlainModule    = "PlainLoginModule"
	ScramModule    = "ScramLoginModule"
	OAuthModule    = "OAuthBearerLoginModule"
	KerberosModule = "Krb5LoginModule"
	IAMModule      = "IAMLoginModule"
)

// CloudKey returns the API key of Confluent Cloud that a login uses, empty if it uses none.
func (l *Login) CloudKey() string {
	user := l.Value("username")
	if !l.OK || !IsCloudKey(user) || !strings.HasSuffix(l.Module, PlainModule) {
		return ""
	}
	return user
}

// OtherSpelling returns a sentence for a hint if the login has the option under a similar name,
// else nothing.
func (l *Login) OtherSpelling(option string) string {
	for i := range l.Count {
		o := l.Option(i)
		switch key := strings.ToLower(strings.ReplaceAll(o.Key, "_", "")); {
		case key == strings.ToLower(option) && o.Key != option, option == "username" && (key == "user" || key == "login" || key == "apikey"),
			option == "password" && (key == "pass" || key == "pwd" || key == "passwd" || key == "secret" || key == "apisecret"):
			return " It is there under another name."
		}
	}
	return ""
}

// ModuleOf has the login modules of the SASL mechanisms that brokers support.
var ModuleOf = map[string]string{
	"PLAIN": PlainModule, "SCRAM-SHA-256": ScramModule, "SCRAM-SHA-512": ScramModule, "OAUTHBEARER": OAuthModule, "GSSAPI": KerberosModule, "AWS_MSK_IAM": IAMModule,
}

// PackageOf has the packages of these modules, with a point at the end.
var PackageOf = map[string]string{
	PlainModule:    "org.apache.kafka.common.security.plain.",
	ScramModule:    "org.apache.kafka.common.security.scram.",
	OAuthModule:    "org.apache.kafka.common.security.oauthbearer.",
	KerberosModule: "com.sun.security.auth.module.",
	IAMModule:      "software.amazon.msk.auth.iam.",
}

// NearModule returns the module that a misspelt name probably means, empty if there is none.
func NearModule(last string) string {
	s := text.Squash(last)
	for _, module := range [...]string{PlainModule, ScramModule, OAuthModule, KerberosModule, IAMModule} {
		t := text.Squash(module)
		if s == t || len(s) > 8 && (strings.HasPrefix(t, s) || strings.HasPrefix(s, t)) {
			return module
		}
	}
	return ""
}

// IsCloudKey reports whether s has the form of an API key of Confluent Cloud.
func IsCloudKey(s string) bool {
	if len(s) != cloudKeyLength {
		return false
	}
	for i := range cloudKeyLength {
		if !text.IsDigit(s[i]) && (s[i] < 'A' || s[i] > 'Z') {
			return false
		}
	}
	return true
}

// cloudKeyLength is the length of an API key of Confluent Cloud.
const cloudKeyLength = 16

// KeyAndSecret reports whether s is an API key, a colon and more text.
func KeyAndSecret(s string) bool {
	return len(s) > cloudKeyLength+1 && s[cloudKeyLength] == ':' && IsCloudKey(s[:cloudKeyLength])
}
