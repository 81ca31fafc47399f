//! Health reports, alerts and notifications.

mod dashboard;
mod distant;
mod health;
pub mod notify;
pub mod status;
