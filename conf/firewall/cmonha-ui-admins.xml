<?xml version="1.0" encoding="utf-8"?>
<service>
  <short>cmonha-ui: admins</short>
  <description>The cluster page, and the health check for monitoring.</description>
  <port protocol="tcp" port="9201"/>
  <port protocol="tcp" port="9600"/>
</service>
