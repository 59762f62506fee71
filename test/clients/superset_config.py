"""The configuration of the Superset that superset_server.py starts."""

import secrets

SECRET_KEY = secrets.token_hex()
WTF_CSRF_ENABLED = False
LOG_LEVEL = "WARNING"

# The packaged pages have Scarf's tracking pixel built in. Under this policy a browser requests nothing from another host.
TALISMAN_CONFIG = {
    "content_security_policy": {"default-src": ["'self'", "'unsafe-inline'", "'unsafe-eval'", "data:", "blob:"]},
    "force_https": False,
    "session_cookie_secure": False,
}
