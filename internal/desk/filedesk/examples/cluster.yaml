# The mail server. Write smtps://USER@HOST:465 for TLS from the first byte, or smtp://HOST:25 without a login.
smtp_url: smtp://dmonitor@mail.example.com:587   # in the user, write %40 for @
smtp_password: "xxxxxxxxxxxx"
mail_from: dmonitor@example.com
