//! Health reports, alerts and notifications.

mod dashboard;
mod health;
pub mod notify;
mod slow_hosts;
pub mod status;
