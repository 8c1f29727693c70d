# A demo runs at any hour, so there is no digest at 08:00.
warnings: off
