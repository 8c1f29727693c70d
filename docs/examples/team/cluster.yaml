# People, CI, jobs and Alertmanager all use this name. It has one DNS record for each node.
url: https://monitor.example.com
https: auto

smtp_url: smtp://dmonitor@mail.example.com:587
smtp_password: "{{secret.smtp}}"
mail_from: dmonitor@example.com

# A service outside calls you when the nodes stop requesting this address.
heartbeat_url: "{{secret.heartbeat}}"
